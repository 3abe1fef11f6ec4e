import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Stores } from '../../stores.ts';

/** What was told longer ago is stored, or waits for a database that nobody can read either. */
const RECENT_MS = 3000;
const PATIENCE_MS = 1000;
const LOOK_EVERY_MS = 20;

/**
 * Until the database has every transition that subscribers were told of: whoever hears of an alert and asks for it finds it. Storing
 * takes some milliseconds; where it takes long, the answer is what is stored.
 */
export async function untilAlertsStored({ database, redis }: Stores): Promise<void> {
  const [newest] = await redis.xrevrange(redisKeys.alerts, '+', '-', 'COUNT', 1);
  const cursor = newest?.[0];
  if (cursor === undefined || Date.now() - Number.parseInt(cursor, 10) > RECENT_MS) return;
  const deadlineMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const { rowCount } = await database.query('SELECT FROM alert_transitions WHERE cursor = $1', [cursor]);
    if (rowCount !== 0 || performance.now() > deadlineMs) return;
    await delay(LOOK_EVERY_MS);
  }
}
