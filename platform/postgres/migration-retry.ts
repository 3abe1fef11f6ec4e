import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { selectRows } from './catalog.ts';

const DEADLOCK = '40P01';
const LOCK_NOT_AVAILABLE = '55P03';
const MAX_DEADLOCKS = 5;
/** Every query on a table queues behind an ALTER TABLE that waits for it, for up to this long. */
const LOCK_TIMEOUT_MS = 500;
const PAUSE_STEP_MS = 1000;
const MAX_PAUSE_MS = 10_000;
/** About five minutes. */
const TIMEOUTS_PER_NOTICE = 30;

/** Begins each notice of a wait. When `telltale start` reads it, it starts the services first. */
export const WAITING_NOTICE = 'The migration is waiting for';

/**
 * Starts the transaction of a schema change. A backup locks `schema_migrations` first too, so the two exclude each
 * other on a table that no service needs. LOCAL, because poolers and the embedded database share sessions.
 */
export const LOCK_SCHEMA_SQL = `SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}; LOCK TABLE schema_migrations`;

/** Repeats a schema change after a deadlock with a service, and after lock timeouts without limit: a backup can take hours. */
export async function retryOnLockConflict<T>(
  session: pg.Client,
  notify: (line: string) => void,
  change: () => Promise<T>,
): Promise<T> {
  let deadlocks = 0;
  let timeouts = 0;
  for (;;) {
    try {
      return await change();
    } catch (error) {
      const code = error instanceof pg.DatabaseError ? error.code : undefined;
      if (code !== DEADLOCK && code !== LOCK_NOT_AVAILABLE) throw error;
      await session.query('ROLLBACK');
      if (code === DEADLOCK) {
        deadlocks += 1;
        if (deadlocks === MAX_DEADLOCKS) throw error;
        notify('A migration deadlocked with a running service; retrying.');
      } else {
        if (timeouts % TIMEOUTS_PER_NOTICE === 0) notify(await describeWait(session));
        timeouts += 1;
        await delay(Math.min(timeouts * PAUSE_STEP_MS, MAX_PAUSE_MS));
      }
    }
  }
}

async function describeWait(session: pg.Client): Promise<string> {
  // PostgreSQL hides `xact_start` of other roles.
  const holders = await selectRows<{ pid: number }>(
    session,
    `SELECT DISTINCT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
     WHERE datname = current_database() AND locktype = 'relation' AND granted
       AND (xact_start IS NULL OR xact_start < now() - interval '${LOCK_TIMEOUT_MS} ms')`,
  );
  const pids = holders.map(({ pid }) => pid).join(', ');
  const detail = pids === '' ? '' : ` (PostgreSQL pid ${pids})`;
  return `${WAITING_NOTICE} a backup or another long transaction${detail}, and continues when that ends.`;
}
