import { PAST_ALERT_FIELD, type PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';

/** Longer than the maximum age of a reading on arrival. */
const DEDUPLICATION_WINDOW_MS = 8 * 86_400_000;
/** Larger batches would block Redis and delay live alerts. */
const BATCH_SIZE = 200;

/** Appends to the stream of past alerts. Appending is idempotent, so it needs no fencing token. */
export class PastAlertLog {
  readonly #append: RedisScript;

  constructor(redis: Redis) {
    this.#append = defineLuaScript(redis, 'ttAppendPastAlerts', 'append-past-alerts.lua', import.meta.url);
  }

  async append(alerts: readonly PastAlertEntry[]): Promise<void> {
    const keys = [redisKeys.pastAlerts, redisKeys.pastAlertIds];
    for (let start = 0; start < alerts.length; start += BATCH_SIZE) {
      const entries = alerts
        .slice(start, start + BATCH_SIZE)
        .flatMap((alert) => [alert[0].alert_id, JSON.stringify(alert)]);
      await this.#append(keys, [PAST_ALERT_FIELD, DEDUPLICATION_WINDOW_MS, entries]);
    }
  }
}
