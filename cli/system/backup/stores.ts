import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { dataFolderOf } from '../../../platform/config/settings-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { requireRedisUrl, requireStoreUrls } from '../../stores/find-stores.ts';
import { commandEnvironment } from '../../terminal.ts';

export interface BackupStores extends AsyncDisposable {
  readonly databaseUrl: string;
  readonly redisUrl: string;
  /** Whether the embedded database was started for this command. */
  readonly isEmbedded: boolean;
}

/** @param confirmReplacing is told why the embedded database cannot be opened; unless it throws, a new one replaces it */
export type StoreOpener = (
  purpose: 'backup' | 'restore' | 'rollback' | 'rollback-check',
  confirmReplacing?: (reason: string) => Promise<void>,
) => Promise<BackupStores>;

/** Uses the configured servers, or those of the platform that runs here. scripts/backup.ts adds the stopped one. */
export async function openRunningStores(): Promise<BackupStores> {
  const [{ databaseUrl }, redisUrl] = [await requireStoreUrls(), await requireRedisUrl()];
  return { databaseUrl, redisUrl, isEmbedded: false, [Symbol.asyncDispose]: () => Promise.resolve() };
}

/** The data folder of `npm start`, if there is one. */
export function findDataFolder(): string | undefined {
  const folder = dataFolderOf(commandEnvironment());
  return existsSync(folder) ? folder : undefined;
}

/** Node's recursive mkdir never returns if an existing parent refuses new entries with ENOENT, as /proc does. */
export async function createFolder(path: string, mode = 0o700): Promise<void> {
  if (dirname(path) !== path && !existsSync(dirname(path))) await createFolder(dirname(path), mode);
  if (!existsSync(path)) await mkdir(path, mode);
}

const FILE_FIXES: Readonly<Record<string, string>> = {
  ENOENT: 'check the path',
  EEXIST: 'check the path',
  ENOTDIR: 'check the path',
  EISDIR: 'name an archive, not its folder',
  ENOSPC: 'free some space, or keep fewer archives',
  EACCES: "check the folder's owner and mode",
  EROFS: 'use a writable folder',
};

/** Adds the fix to a file system error. */
export function rethrowWithFix(error: unknown): never {
  const fix = error instanceof Error && 'code' in error ? FILE_FIXES[String(error.code)] : undefined;
  if (!(error instanceof Error) || fix === undefined) throw error;
  const reason = error.message.replace(/^\w+: ([^,]+),.*/s, '$1');
  throw new CommandFailure(`${'path' in error ? `${String(error.path)}: ` : ''}${reason}; ${fix}`);
}
