import { PAST_ALERT_FIELD, type PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';

/** Longer than readings may be old on arrival. */
const REMEMBER_MS = 8 * 86_400_000;
/** A larger call would hold up live alerts in Redis. */
const APPEND_AT_ONCE = 200;

/** Appending is idempotent, so it needs no fencing token. */
export class PastAlertLog {
  readonly #append: Script;

  constructor(redis: Redis) {
    this.#append = defineScript(redis, 'ttAppendPastAlerts', 'append-past-alerts.lua', import.meta.url);
  }

  async append(alerts: readonly PastAlertEntry[]): Promise<void> {
    const keys = [redisKeys.pastAlerts, redisKeys.pastAlertIds];
    for (let start = 0; start < alerts.length; start += APPEND_AT_ONCE) {
      const entries = alerts
        .slice(start, start + APPEND_AT_ONCE)
        .flatMap((alert) => [alert[0].alert_id, JSON.stringify(alert)]);
      await this.#append(keys, [PAST_ALERT_FIELD, REMEMBER_MS, entries]);
    }
  }
}
