import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PG_MIGRATE_LOCK_ID, runner } from 'node-pg-migrate';
import pg from 'pg';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { repeat } from '../lifecycle/ticks.ts';
import { grantSelectToReaderRole } from './grant-reader.ts';
import { installFunctions } from './install-functions.ts';
import { isStartupOptionsError, withSessionOptions } from './session-pool.ts';
import { PrimaryClient } from './primary-client.ts';
import { ABANDONED_AFTER } from './transaction.ts';

const DEADLOCK = '40P01';
const ATTEMPTS = 5;
const PING_INTERVAL_MS = 5000;

/** Applies the migrations in sql/migrations that the database does not have yet. Safe to run at every start. */
export async function migrate(databaseUrl: string, log: (line: string) => void): Promise<void> {
  const hasPooler = await isBehindPooler(databaseUrl);
  await using _lock = await lockMigrations(databaseUrl, hasPooler);
  const options = `-c idle_in_transaction_session_timeout=${ABANDONED_AFTER}`;
  await retryOnDeadlock(log, async () => {
    await using session = await connect(hasPooler ? databaseUrl : withSessionOptions(databaseUrl, options));
    if ((await session.query('SELECT WHERE pg_is_in_recovery()')).rowCount !== 0)
      throw new CommandFailure('the server in DATABASE_URL is a standby: name the primary, or all servers');
    await runner({
      dbClient: session,
      noLock: true,
      dir: migrationsDirectory(),
      direction: 'up',
      migrationsTable: 'schema_migrations',
      checkOrder: true,
      verbose: false,
      logger: { debug: () => undefined, info: log, warn: log, error: log },
    });
    await installFunctions(session, join(migrationsDirectory(), '../functions/calibrated-readings.sql'));
    await grantSelectToReaderRole(session);
  });
}

async function connect(connectionString: string): Promise<pg.Client & AsyncDisposable> {
  const client = await new PrimaryClient({ connectionString }).connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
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
  const client = new PrimaryClient({ connectionString: withSessionOptions(databaseUrl, '-c statement_timeout=0') });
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
async function lockMigrations(databaseUrl: string, hasPooler: boolean): Promise<AsyncDisposable> {
  // Behind a pooler, a session lock would stay on a server connection that other clients reuse.
  const [lock, unlock] = hasPooler
    ? [
        `BEGIN; SET LOCAL idle_in_transaction_session_timeout = '${ABANDONED_AFTER}'; SELECT pg_advisory_xact_lock(${PG_MIGRATE_LOCK_ID})`,
        'ROLLBACK',
      ]
    : [`SELECT pg_advisory_lock(${PG_MIGRATE_LOCK_ID})`, `SELECT pg_advisory_unlock(${PG_MIGRATE_LOCK_ID})`];
  const options = `-c idle_session_timeout=${ABANDONED_AFTER}`;
  const client = await connect(hasPooler ? databaseUrl : withSessionOptions(databaseUrl, options));
  try {
    await client.query(lock);
  } catch (error) {
    await client.end();
    throw error;
  }
  // The server ends a silent session, and so releases the lock of a frozen process.
  const stopPinging = repeat({ pauseMs: PING_INTERVAL_MS }, () => void client.query('').catch(() => undefined));
  // Unlock explicitly: the embedded database keeps its one session when a client disconnects.
  return {
    [Symbol.asyncDispose]: async () => {
      stopPinging();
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
