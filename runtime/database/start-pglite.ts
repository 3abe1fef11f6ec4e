import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { canConnect } from './can-connect.ts';
import { CANNOT_OPEN } from './database-folder.ts';
import { CommandFailure } from '../process/failure.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { DATABASE_MEMORY_OPTIONS, SMALL_DATABASE_MEMORY_OPTIONS } from '../process/small-memory.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import { withoutTelltaleSettings } from '../settings/environment.ts';

export class UnopenableDatabase extends CommandFailure {
  /** A sentence with PostgreSQL's reason. */
  readonly reason: string;

  constructor(reason: string, folder: string) {
    super(
      `${reason}
If its files are damaged, run "telltale restore <archive>" with your newest backup; nightly ones are in TELLTALE_DEV_BACKUP_DIR if you have set it, or else in ${join(dirname(folder), 'backups')}. The restore keeps the damaged files. To start again without any data, move the folders pglite and redis out of ${dirname(folder)}.`,
    );
    this.reason = reason;
  }
}

export interface PgliteOptions {
  readonly port: number;
  readonly folder: string;
  readonly logPath: string;
  /** Trades the speed of queries for memory. The stored data is the same. */
  readonly isSmall?: boolean;
}

export const embeddedDatabaseUrl = (port: number): string => `postgres://postgres@127.0.0.1:${port}/postgres`;

export async function startPglite(
  options: PgliteOptions,
  guard?: OrphanProcessGuard,
): Promise<{ process: RunningProcess; url: string }> {
  await mkdir(dirname(options.folder), { recursive: true, mode: 0o700 });
  const { isSmall = false } = options;
  const memory = isSmall ? SMALL_DATABASE_MEMORY_OPTIONS : DATABASE_MEMORY_OPTIONS;
  const running = await startProcess(
    {
      name: 'pglite',
      command: process.execPath,
      args: [
        ...memory.nodeOptions,
        compiledProgramPath('runtime/database/pglite-server.js'),
        options.folder,
        String(options.port),
        ...(isSmall ? ['--small'] : []),
      ],
      env: { ...memory.env, ...withoutTelltaleSettings(process.env) },
      logPath: options.logPath,
    },
    guard,
  );
  const url = embeddedDatabaseUrl(options.port);
  // No deadline: recovery on a slow machine takes as long as it takes, and giving up would only repeat it.
  await waitUntilReady(running, () => canConnect(url), Infinity).catch((error: unknown) => {
    const reason = running.lastLines().find((line) => line.startsWith(CANNOT_OPEN));
    throw reason === undefined ? error : new UnopenableDatabase(reason, options.folder);
  });
  return { process: running, url };
}
