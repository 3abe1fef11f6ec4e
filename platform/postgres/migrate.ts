import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PG_MIGRATE_LOCK_ID, runner } from 'node-pg-migrate';
import pg from 'pg';
import { grantReader } from './grant-reader.ts';
import { isRefusalOfOptions, withSessionOptions } from './session-pool.ts';

const DEADLOCK = '40P01';
const ATTEMPTS = 5;

/** Applies the migrations in sql/migrations that the database does not have yet. Safe to run at every start. */
export async function migrate(databaseUrl: string, log: (line: string) => void): Promise<void> {
  await using lock = (await isBehindPooler(databaseUrl)) ? await lockByTransaction(databaseUrl) : undefined;
  await despiteDeadlocks(log, () =>
    runner({
      databaseUrl,
      noLock: lock !== undefined,
      dir: migrationsDirectory(),
      direction: 'up',
      migrationsTable: 'schema_migrations',
      checkOrder: true,
      verbose: false,
      logger: { debug: () => undefined, info: log, warn: log, error: log },
    }),
  );
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  try {
    await grantReader(client);
  } finally {
    await client.end();
  }
}

/** Services go on working during an upgrade, and may lock tables in another order. The migration that PostgreSQL ends is rolled back. */
async function despiteDeadlocks(log: (line: string) => void, run: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await run();
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !(error instanceof pg.DatabaseError) || error.code !== DEADLOCK) throw error;
      log('A migration and a service waited for each other; trying again.');
    }
  }
}

async function isBehindPooler(databaseUrl: string): Promise<boolean> {
  const client = new pg.Client({ connectionString: withSessionOptions(databaseUrl, '-c statement_timeout=0') });
  try {
    await client.connect();
    return false;
  } catch (error) {
    if (isRefusalOfOptions(error)) return true;
    throw error;
  } finally {
    await client.end();
  }
}

/** A pooler gives each transaction a connection to the server, where the lock of a session would stay behind. */
async function lockByTransaction(databaseUrl: string): Promise<AsyncDisposable> {
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  await client.query('BEGIN');
  await client.query(`SELECT pg_advisory_xact_lock(${PG_MIGRATE_LOCK_ID})`);
  return { [Symbol.asyncDispose]: () => client.end() };
}

/** sql/ stands at the top of the project, which is one folder further up from the compiled code. */
export function migrationsDirectory(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  const candidates = [join(here, '../../sql/migrations'), join(here, '../../../sql/migrations')];
  const found = candidates.find((path) => existsSync(path));
  if (found === undefined)
    throw new Error(`the folder sql/migrations is missing; looked at ${candidates.join(' and ')}`);
  return found;
}
