import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { AlertFilters } from '../../../core/alerts/alert-filter.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';
import type { Audience } from '../views/audience.ts';

export const TOKEN_HINT = 'an admin creates one with "telltale token"';
export const PUBLIC_VIEW_NOTICE = `only the public view of earthquakes is sent without a token; ${TOKEN_HINT}`;

/** Well below the time for which health shows a report. */
const REPORT_INTERVAL_MS = 60_000;

/** Whether a client asks for alerts that it would get only with a token. An earthquake app does not. */
export function isRestricted(audience: Audience, filters: AlertFilters): boolean {
  return audience === 'public' && filters.some(({ kinds }) => kinds?.every((kind) => kind === 'quorum') !== true);
}

/** Reports restricted clients to health, because a program that misses its alerts looks like one that has none. */
export class RestrictedClientReporter {
  readonly #redis: Redis;
  readonly #log: Logger;
  #reportedAtMs = -Infinity;

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
  }

  /** Call it for each request of such a client, and periodically while one is connected. */
  report(address: string): void {
    const nowMs = performance.now();
    if (nowMs - this.#reportedAtMs < REPORT_INTERVAL_MS) return;
    this.#reportedAtMs = nowMs;
    this.#write(address).catch((err: unknown) => this.#log.debug({ err }, 'cannot report a client without a token'));
  }

  async #write(address: string): Promise<void> {
    const [seconds] = await this.#redis.time();
    const record = JSON.stringify({ checkedMs: Number(seconds) * 1000, address });
    await writeTransient(this.#redis, 'hset', redisKeys.installation, 'restrictedClient', record);
  }
}
