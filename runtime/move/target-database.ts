import pg from 'pg';
import { CommandFailure } from '../process/failure.ts';
import { listTables } from './catalog.ts';

const CONNECT_TIMEOUT_MS = 10_000;

/** Begins a transaction in an empty database with PostGIS. Disposing without a COMMIT leaves the database as it was. */
export async function openTargetDatabase(url: string): Promise<pg.Client & AsyncDisposable> {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: CONNECT_TIMEOUT_MS, keepAlive: true });
  // A lost connection fails the next query; without a listener it would crash the process.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.query('BEGIN; SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0');
    await requireEmpty(client);
    await requirePostgis(client);
    return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
  } catch (error) {
    await client.end();
    throw error;
  }
}

async function requireEmpty(client: pg.Client): Promise<void> {
  const [table] = await listTables(client);
  if (table === undefined) return;
  throw new CommandFailure(
    `the target database is not empty (it has the table ${table.name}): set DATABASE_URL to a new database, and do not migrate it first`,
  );
}

async function requirePostgis(client: pg.Client): Promise<void> {
  try {
    await client.query('CREATE EXTENSION IF NOT EXISTS postgis');
  } catch (error) {
    if (!(error instanceof pg.DatabaseError)) throw error;
    throw new CommandFailure(
      `the target database lacks PostGIS (${error.message}): install it, and run "CREATE EXTENSION postgis" there as a superuser`,
    );
  }
}
