import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { settingsFilePath } from '../../platform/config/settings-file.ts';
import { writeFileAtomically } from '../../platform/files/durable-files.ts';
import { CommandFailure } from '../process/failure.ts';
import type { StackSettings } from './settings.ts';

const markerIn = (folder: string): string => join(folder, 'moved');

/** Marks the embedded data as superseded by external servers. */
export async function writeMovedMarker(folder: string): Promise<void> {
  const text = `"telltale move" copied this installation at ${new Date().toISOString()}. See docs/own-servers.md#move-from-npm-start.\n`;
  await writeFileAtomically(markerIn(folder), text);
}

/** Starting on stale embedded data would split the history and reactivate cleared alerts. */
export function assertDataNotMoved(settings: StackSettings): void {
  const folder = settings.TELLTALE_DEV_DIR;
  const missing = (['DATABASE_URL', 'REDIS_URL'] as const).filter((name) => settings[name] === undefined);
  if (missing.length === 0 || !existsSync(markerIn(folder))) return;
  throw new CommandFailure(
    [
      `This installation was moved to PostgreSQL and Redis, but ${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} not set. Its embedded data is out of date.`,
      `Add ${missing.join(' and ')} to ${settingsFilePath(folder)}, along with your other settings, and start again.`,
      `To go back to the embedded data, without anything stored since the move, delete ${markerIn(folder)}.`,
    ].join('\n'),
  );
}
