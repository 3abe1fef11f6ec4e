import { PG_MIGRATE_LOCK_ID } from 'node-pg-migrate';
import type pg from 'pg';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { repeat } from '../lifecycle/ticks.ts';
import { retryOnLockConflict, WAITING_NOTICE } from './migration-retry.ts';
import { PrimaryClient } from './primary-client.ts';
import { isStartupOptionsError, withSessionOptions } from './session-pool.ts';
import { ABANDONED_AFTER } from './transaction.ts';

const PING_INTERVAL_MS = 5000;
/** Gives the lock back at once, with the statement's own transaction. */
const IS_LOCK_HELD = `SELECT NOT pg_try_advisory_xact_lock(${PG_MIGRATE_LOCK_ID}) AS held`;

/** Runs `work` on the primary, while no other migration or rollback runs. Repeats it after a lock conflict. */
export async function withMigrationSession<T>(
  databaseUrl: string,
  notify: (line: string) => void,
  work: (session: pg.Client) => Promise<T>,
): Promise<T> {
  const hasPooler = await isBehindPooler(databaseUrl);
  await using _lock = await lockMigrations(databaseUrl, hasPooler, notify);
  const options = `-c idle_in_transaction_session_timeout=${ABANDONED_AFTER}`;
  await using session = await connect(hasPooler ? databaseUrl : withSessionOptions(databaseUrl, options));
  if ((await session.query('SELECT WHERE pg_is_in_recovery()')).rowCount !== 0)
    throw new CommandFailure('the server in DATABASE_URL is a standby: name the primary, or all servers');
  return await retryOnLockConflict(session, notify, () => work(session));
}

async function connect(connectionString: string): Promise<pg.Client & AsyncDisposable> {
  const client = await new PrimaryClient({ connectionString }).connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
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
async function lockMigrations(
  databaseUrl: string,
  hasPooler: boolean,
  notify: (line: string) => void,
): Promise<AsyncDisposable> {
  // Behind a pooler, a session lock would stay on a server connection that other clients reuse.
  const [lock, unlock] = hasPooler
    ? [
        `BEGIN; SET LOCAL idle_in_transaction_session_timeout = '${ABANDONED_AFTER}'; SELECT pg_advisory_xact_lock(${PG_MIGRATE_LOCK_ID})`,
        'ROLLBACK',
      ]
    : [`SELECT pg_advisory_lock(${PG_MIGRATE_LOCK_ID})`, `SELECT pg_advisory_unlock(${PG_MIGRATE_LOCK_ID})`];
  const options = `-c idle_session_timeout=${ABANDONED_AFTER}`;
  const client = await connect(hasPooler ? databaseUrl : withSessionOptions(databaseUrl, options));
  const notice = `${WAITING_NOTICE} another migration or a rollback, and continues when that ends.`;
  try {
    const { rows } = await client.query<{ held: boolean }>(IS_LOCK_HELD);
    if (rows[0]?.held === true) notify(notice);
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
