import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { brotliDecompress } from 'node:zlib';
import { PGlite, type ExecProtocolOptionsStream, type PGliteOptions } from '@electric-sql/pglite';
import { PostgisOnDemand } from './postgis-on-demand.ts';

// By default V8 optimizes functions that have hardly run, which takes a third of the processor time of each start.
setFlagsFromString('--wasm-tiering-budget=18000000');

/** Frontend messages that begin or continue an extended query: Parse, Bind, Describe, Execute, Close, Flush. */
const EXTENDED_QUERY = new Set(Array.from('PBDECH', (type) => type.charCodeAt(0)));
/** Frontend messages that end it: Sync, and Query, which comes alone. */
const END_OF_QUERY = new Set(Array.from('SQ', (type) => type.charCodeAt(0)));

/**
 * PGlite behind its socket server. The server lets the other connections in between two messages unless a transaction
 * is open, and the unnamed statement is one for all connections: a Bind that arrives in several chunks would be bound to
 * the statement of another connection. An extended query therefore counts as a transaction until its Sync.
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
    // A connection may end after the database: the server still asks.
    if (this.closed) return false;
    return this.#queryIsOpen || super.isInTransaction();
  }
}

/** The last file that is written into a data folder: without it, the folder is empty, or was only begun. */
export const LAST_FILE = 'PG_VERSION';
/** An empty database with PostGIS, which takes twelve seconds of a processor to make: `npm run database:dump`. */
const EMPTY_DATABASE = new URL('empty-database.tar.br', import.meta.url);

export async function openWithPostgis(options: PGliteOptions): Promise<EmbeddedDatabase> {
  const postgis = new PostgisOnDemand();
  const db = new EmbeddedDatabase({ ...options, extensions: { postgis: postgis.extension } });
  await db.waitReady;
  await postgis.installInto(db);
  return db;
}

const START_PARAMS = [
  ...PGlite.defaultStartParams,
  // Limits how many old segments of the write-ahead log a checkpoint keeps for reuse.
  ...['-c', 'min_wal_size=32MB', '-c', 'max_wal_size=64MB'],
  // A tenth of the default sample, because ANALYZE blocks all clients.
  ...['-c', 'default_statistics_target=10'],
];

/** The database in a folder, which is made where there is none. */
export async function openDataFolder(dataDir: string): Promise<EmbeddedDatabase> {
  if (existsSync(join(dataDir, LAST_FILE))) return openWithPostgis({ dataDir, startParams: START_PARAMS });
  const empty = await promisify(brotliDecompress)(await readFile(EMPTY_DATABASE));
  return openWithPostgis({ dataDir, startParams: START_PARAMS, loadDataDir: new Blob([empty]) });
}
