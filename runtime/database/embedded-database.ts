import { setFlagsFromString } from 'node:v8';
import { PGlite, type PGliteOptions } from '@electric-sql/pglite';
import { amcheck } from '@electric-sql/pglite/contrib/amcheck';
import { toLoggableError } from '../../platform/log/loggable-error.ts';
import { CommandFailure } from '../process/failure.ts';
import { CANNOT_OPEN, prepareDatabaseFolder } from './database-folder.ts';
import { PostgisFiles } from './postgis-files.ts';
import { SyncingFiles } from './syncing-files.ts';

// By default V8 optimises WebAssembly functions that have barely run, which costs a third of the startup CPU time.
setFlagsFromString('--wasm-tiering-budget=18000000');

export async function openWithPostgis(options: PGliteOptions & { dataDir: string }): Promise<PGlite> {
  const postgis = new PostgisFiles(`${options.dataDir}-postgis`);
  const db = new PGlite({ ...options, extensions: { postgis: postgis.extension, amcheck } });
  await db.waitReady;
  await postgis.linkInto(db);
  return db;
}

const START_PARAMS = [
  // -F turns fsync off, and Emscripten's fdatasync does nothing.
  ...PGlite.defaultStartParams.filter((param) => param !== '-F'),
  ...['-c', 'fsync=on', '-c', 'wal_sync_method=fsync'],
  // Limits how many old segments of the write-ahead log a checkpoint keeps for reuse.
  ...['-c', 'min_wal_size=32MB', '-c', 'max_wal_size=64MB'],
  // A tenth of the default sample, because ANALYZE blocks all clients.
  ...['-c', 'default_statistics_target=10'],
];
/** PGlite touches all of it at the start. The system's file cache holds whatever does not fit. */
const SHARED_BUFFERS = { usual: '32MB', small: '8MB' };

/** A commit that waits for the disk, and changes nothing. */
const TEST_COMMIT = `SELECT pg_logical_emit_message(true, 'telltale', '')`;

interface FolderOptions {
  readonly isSmall?: boolean;
  readonly onPanic?: (reason: string) => void;
}

export async function openPgliteFolder(dataDir: string, options: FolderOptions = {}): Promise<PGlite> {
  await prepareDatabaseFolder(dataDir);
  const buffers = options.isSmall === true ? SHARED_BUFFERS.small : SHARED_BUFFERS.usual;
  const startParams = [...START_PARAMS, '-c', `shared_buffers=${buffers}`];
  const files = new SyncingFiles(dataDir);
  const db = await openWithPostgis({ dataDir, fs: files, startParams }).catch((error: unknown) => {
    throw new CommandFailure(`${CANNOT_OPEN}: ${files.graveMessage ?? toLoggableError(error).message}`);
  });
  const syncsBefore = files.syncs;
  await db.exec(TEST_COMMIT);
  if (files.syncs === syncsBefore) {
    await db.close();
    throw new CommandFailure(
      `A test commit to the embedded database did not reach fsync, so a power cut would lose data. Install Telltale again with the PGlite version that it names, and remove any synchronous_commit setting from ${dataDir}.`,
    );
  }
  files.onPanic = options.onPanic;
  return db;
}
