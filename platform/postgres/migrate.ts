import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PG_MIGRATE_LOCK_ID, runner } from 'node-pg-migrate';
import pg from 'pg';
import { grantSelectToReaderRole } from './grant-reader.ts';
import { isStartupOptionsError, withSessionOptions } from './session-pool.ts';

const DEADLOCK = '40P01';
const ATTEMPTS = 5;

/** Applies the migrations in sql/migrations that the database does not have yet. Safe to run at every start. */
export async function migrate(databaseUrl: string, log: (line: string) => void): Promise<void> {
  await using _lock = await lockMigrations(databaseUrl);
  await retryOnDeadlock(log, () =>
    runner({
      databaseUrl,
      noLock: true,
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
    await grantSelectToReaderRole(client);
  } finally {
    await client.end();
  }
}

/**
 * Retries after a deadlock with a running service, which may lock tables in a different order. PostgreSQL has rolled
 * the migration back.
 */
async function retryOnDeadlock(log: (line: string) => void, run: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await run();
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !(error instanceof pg.DatabaseError) || error.code !== DEADLOCK) throw error;
      log('A migration deadlocked with a running service; retrying.');
    }
  }
}

async function isBehindPooler(databaseUrl: string): Promise<boolean> {
  const client = new pg.Client({ connectionString: withSessionOptions(databaseUrl, '-c statement_timeout=0') });
  try {
    await client.connect();
    return false;
  } catch (error) {
    if (isStartupOptionsError(error)) return true;
    throw error;
  } finally {
    await client.end();
  }
}

/** Waits for other migrations. The lock also covers the grants, which fail if they run concurrently. */
async function lockMigrations(databaseUrl: string): Promise<AsyncDisposable> {
  // Behind a pooler, a session lock would stay on a server connection that other clients reuse.
  const [lock, unlock] = (await isBehindPooler(databaseUrl))
    ? [`BEGIN; SELECT pg_advisory_xact_lock(${PG_MIGRATE_LOCK_ID})`, 'ROLLBACK']
    : [`SELECT pg_advisory_lock(${PG_MIGRATE_LOCK_ID})`, `SELECT pg_advisory_unlock(${PG_MIGRATE_LOCK_ID})`];
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  try {
    await client.query(lock);
  } catch (error) {
    await client.end();
    throw error;
  }
  // Unlock explicitly: the embedded database keeps its one session when a client disconnects.
  return {
    [Symbol.asyncDispose]: async () => {
      await client.query(unlock).finally(() => client.end());
    },
  };
}

/** Locates sql/migrations, which is one level further up when running from the compiled tree. */
export function migrationsDirectory(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  const candidates = [join(here, '../../sql/migrations'), join(here, '../../../sql/migrations')];
  const found = candidates.find((path) => existsSync(path));
  if (found === undefined)
    throw new Error(`the folder sql/migrations is missing; looked at ${candidates.join(' and ')}`);
  return found;
}
