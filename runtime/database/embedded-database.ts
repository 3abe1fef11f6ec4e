import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { brotliDecompress } from 'node:zlib';
import { PGlite, type ExecProtocolOptionsStream, type PGliteOptions } from '@electric-sql/pglite';
import { LARGE_CHUNK_BYTES } from '../settings/bundled-files.ts';
import { PostgisFiles } from './postgis-files.ts';

// By default V8 optimises WebAssembly functions that have barely run, which costs a third of the startup CPU time.
setFlagsFromString('--wasm-tiering-budget=18000000');

/** Frontend messages that begin or continue an extended query: Parse, Bind, Describe, Execute, Close, Flush. */
const EXTENDED_QUERY = new Set(Array.from('PBDECH', (type) => type.charCodeAt(0)));
/** Frontend messages that end a query: Sync, and the self-contained simple Query. */
const END_OF_QUERY = new Set(Array.from('SQ', (type) => type.charCodeAt(0)));

/**
 * PGlite for use behind its socket server. The server interleaves connections between messages unless a transaction is
 * open, and all connections share the unnamed statement, so a Bind that arrives in several chunks could bind another
 * connection's statement. An extended query is therefore reported as a transaction until its Sync.
 */
export class EmbeddedDatabase extends PGlite {
  #queryIsOpen = false;

  override async execProtocolRawStream(message: Uint8Array, options: ExecProtocolOptionsStream): Promise<void> {
    const type = message[0];
    if (type !== undefined && EXTENDED_QUERY.has(type)) this.#queryIsOpen = true;
    if (type !== undefined && END_OF_QUERY.has(type)) this.#queryIsOpen = false;
    await super.execProtocolRawStream(message, options);
  }

  override isInTransaction(): boolean {
    // The socket server still calls this when a connection ends after the database has closed.
    if (this.closed) return false;
    return this.#queryIsOpen || super.isInTransaction();
  }
}

/** The last file written during initialisation; without it, the data folder is empty or incomplete. */
export const INITIALISED_MARKER_FILE = 'PG_VERSION';
/**
 * Prebuilt empty PostGIS database, which saves 12 s of CPU time on first start. Regenerate with `npm run
 * database:dump`.
 */
const EMPTY_DATABASE = new URL('empty-database.tar.br', import.meta.url);

export async function openWithPostgis(options: PGliteOptions & { dataDir: string }): Promise<EmbeddedDatabase> {
  const postgis = new PostgisFiles(`${options.dataDir}-postgis`);
  const db = new EmbeddedDatabase({ ...options, extensions: { postgis: postgis.extension } });
  await db.waitReady;
  await postgis.linkInto(db);
  return db;
}

const START_PARAMS = [
  ...PGlite.defaultStartParams,
  // Limits how many old segments of the write-ahead log a checkpoint keeps for reuse.
  ...['-c', 'min_wal_size=32MB', '-c', 'max_wal_size=64MB'],
  // A tenth of the default sample, because ANALYZE blocks all clients.
  ...['-c', 'default_statistics_target=10'],
];
/** PGlite touches all of it at the start. The system's file cache holds whatever does not fit. */
const SHARED_BUFFERS = { usual: '32MB', small: '8MB' };

/** Reads its content on demand. PGlite keeps its options, and would keep a real Blob's 49 MB with them. */
class EmptyDatabaseArchive extends Blob {
  override async arrayBuffer(): Promise<ArrayBuffer> {
    const tar = await promisify(brotliDecompress)(await readFile(EMPTY_DATABASE), { chunkSize: LARGE_CHUNK_BYTES });
    return new Uint8Array(tar).buffer;
  }
}

export async function openPgliteFolder(dataDir: string, { isSmall = false } = {}): Promise<EmbeddedDatabase> {
  const buffers = isSmall ? SHARED_BUFFERS.small : SHARED_BUFFERS.usual;
  const options = { dataDir, startParams: [...START_PARAMS, '-c', `shared_buffers=${buffers}`] };
  if (existsSync(join(dataDir, INITIALISED_MARKER_FILE))) return openWithPostgis(options);
  return openWithPostgis({ ...options, loadDataDir: new EmptyDatabaseArchive([]) });
}
