import { setFlagsFromString } from 'node:v8';
import { PGlite, type ExecProtocolOptionsStream, type PGliteOptions } from '@electric-sql/pglite';
import { amcheck } from '@electric-sql/pglite/contrib/amcheck';
import { toLoggableError } from '../../platform/log/loggable-error.ts';
import { CommandFailure } from '../process/failure.ts';
import { CANNOT_OPEN, prepareDatabaseFolder } from './database-folder.ts';
import { PostgisFiles } from './postgis-files.ts';
import { SyncingFiles } from './syncing-files.ts';

// By default V8 optimises WebAssembly functions that have barely run, which costs a third of the startup CPU time.
setFlagsFromString('--wasm-tiering-budget=18000000');

/** Frontend messages that begin or continue an extended query: Parse, Bind, Describe, Execute, Close, Flush. */
const EXTENDED_QUERY = new Set(Array.from('PBDECH', (type) => type.charCodeAt(0)));
/** Frontend messages that end a query: Sync, and the self-contained simple Query. */
const END_OF_QUERY = new Set(Array.from('SQ', (type) => type.charCodeAt(0)));
/** The type and length of ReadyForQuery, which one byte of status follows. */
const READY_HEADER = Buffer.from('Z\0\0\0\x05');
const READY_BYTES = READY_HEADER.length + 1;

/**
 * Leaves out a ReadyForQuery at the end of a reply. PGlite sends one after an error, and another at the Sync. A client would
 * take the second for the end of its next query, and then get each query's reply for the one after it.
 */
function withoutFinalReady(write: (data: Uint8Array) => void): (data: Uint8Array) => void {
  /** These bytes were part of a row if more follow. */
  let held: Uint8Array | undefined;
  return (data) => {
    if (held !== undefined) write(held);
    const mayBeReady = data.length >= READY_BYTES && READY_HEADER.equals(data.subarray(-READY_BYTES, -1));
    held = mayBeReady ? Uint8Array.from(data.subarray(-READY_BYTES)) : undefined;
    const rest = mayBeReady ? data.subarray(0, -READY_BYTES) : data;
    if (rest.length > 0) write(rest);
  };
}

/**
 * PGlite for use behind its socket server. The server interleaves connections between messages unless a transaction is
 * open, and all connections share the unnamed statement, so a Bind that arrives in several chunks could bind another
 * connection's statement. An extended query is therefore reported as a transaction until its Sync.
 */
export class EmbeddedDatabase extends PGlite {
  #queryIsOpen = false;

  override async execProtocolRawStream(message: Uint8Array, options: ExecProtocolOptionsStream): Promise<void> {
    const type = message[0];
    const isExtended = type !== undefined && EXTENDED_QUERY.has(type);
    if (isExtended) this.#queryIsOpen = true;
    if (type !== undefined && END_OF_QUERY.has(type)) this.#queryIsOpen = false;
    const onRawData = isExtended ? withoutFinalReady(options.onRawData) : options.onRawData;
    await super.execProtocolRawStream(message, { ...options, onRawData });
  }

  override isInTransaction(): boolean {
    // The socket server still calls this when a connection ends after the database has closed.
    if (this.closed) return false;
    return this.#queryIsOpen || super.isInTransaction();
  }
}

export async function openWithPostgis(options: PGliteOptions & { dataDir: string }): Promise<EmbeddedDatabase> {
  const postgis = new PostgisFiles(`${options.dataDir}-postgis`);
  const db = new EmbeddedDatabase({ ...options, extensions: { postgis: postgis.extension, amcheck } });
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

export async function openPgliteFolder(dataDir: string, options: FolderOptions = {}): Promise<EmbeddedDatabase> {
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
