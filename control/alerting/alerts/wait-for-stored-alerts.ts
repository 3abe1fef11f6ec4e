import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Stores } from '../../stores.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';

/** An older transition is either stored already or stuck behind a database outage, so there is no point in waiting. */
const RECENT_MS = 3000;
const TIMEOUT_MS = 1000;
const POLL_INTERVAL_MS = 20;

/**
 * Waits briefly until PostgreSQL has the latest published transition, so that a client can read an alert that it was
 * just notified of. On timeout the caller proceeds with what is stored.
 */
export async function waitUntilAlertsPersisted({ database, redis }: Stores): Promise<void> {
  const [newest] = await redis.xrevrange(redisKeys.alerts, '+', '-', 'COUNT', 1);
  const cursor = newest?.[0];
  if (cursor === undefined || Date.now() - Number.parseInt(cursor, 10) > stretchable(RECENT_MS)) return;
  const deadlineMs = performance.now() + stretchable(TIMEOUT_MS);
  for (;;) {
    const { rowCount } = await database.query('SELECT FROM alert_transitions WHERE cursor = $1', [cursor]);
    if (rowCount !== 0 || performance.now() > deadlineMs) return;
    await delay(POLL_INTERVAL_MS);
  }
}
