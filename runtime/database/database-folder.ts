import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncTree } from '../../platform/files/durable-files.ts';
import { unpackAtomically } from '../settings/bundled-files.ts';

/** Without this file, the folder is empty, or an earlier release was interrupted while creating it. */
export const INITIALISED_MARKER_FILE = 'PG_VERSION';
/** Begins the line that gives PostgreSQL's reason. */
export const CANNOT_OPEN = 'The embedded database cannot be opened';
/**
 * Prebuilt empty PostGIS database, which saves 12 s of CPU time on first start. Regenerate with `npm run
 * database:dump`.
 */
const EMPTY_DATABASE = new URL('empty-database.tar.br', import.meta.url);

/** Leaves a database in the folder that is wholly on disk, or that PostgreSQL will recover and sync itself. */
export async function prepareDatabaseFolder(folder: string): Promise<void> {
  if (!existsSync(join(folder, INITIALISED_MARKER_FILE))) {
    if (existsSync(folder)) await moveDatabaseAside(folder);
    return await unpackAtomically(EMPTY_DATABASE, folder);
  }
  const pidFile = join(folder, 'postmaster.pid');
  // PostgreSQL trusts the files of a clean stop, but releases up to 0.7.0 never synced them.
  if (!existsSync(pidFile)) await syncTree(folder);
  // It refuses a pid file that a power cut left empty. The data folder has its own lock.
  await rm(pidFile, { force: true });
}

/** Makes room for a new database, and returns where the old files are. */
export async function moveDatabaseAside(folder: string): Promise<string> {
  const aside = `${folder}.damaged-${Date.now()}`;
  await rename(folder, aside);
  return aside;
}
