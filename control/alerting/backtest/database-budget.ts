import { setTimeout as delay } from 'node:timers/promises';

/** Limits the database load that a background job may cause. */
export interface DatabaseBudget {
  /** Whether all clients share one database session, so that a running query blocks them. */
  readonly isShared: boolean;
  /** Maximum number of readings a job reads, which bounds its duration. */
  readonly maxReadings: number;
}

/** Budget on a PostgreSQL server, where each client has its own session. */
export const POSTGRES_SERVER_BUDGET: DatabaseBudget = { isShared: false, maxReadings: 100_000_000 };

/** Budget on the embedded database, which has a single session and cannot cancel a statement. */
export const EMBEDDED_DATABASE_BUDGET: DatabaseBudget = { isShared: true, maxReadings: 4_000_000 };

const MIN_PAUSE_MS = 5;

/**
 * Runs a query. On a shared session, then pauses for as long as the query took, so that other clients get half the
 * time.
 */
export async function runThrottled<T>({ isShared }: DatabaseBudget, query: () => Promise<T>): Promise<T> {
  const startedMs = performance.now();
  const result = await query();
  if (isShared) await delay(Math.max(MIN_PAUSE_MS, performance.now() - startedMs));
  return result;
}
