import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';

const MAX_LOCKOUT_MS = 24 * 3_600_000;
const MAX_ENTRIES = 50_000;

interface Failures {
  count: number;
  sinceMs: number;
  waits: number;
  blockedUntilMs: number;
}

/** In-memory equivalent of count-attempt.lua, used while Redis is unavailable. */
class LocalAttemptCounter {
  readonly #failures = new Map<string, Failures>();

  /** Counts an attempt and returns 0, or returns the remaining lockout in milliseconds. */
  count(key: string, perMinute: number, nowMs: number): number {
    const entry = this.#failures.get(key) ?? { count: 0, sinceMs: nowMs, waits: 0, blockedUntilMs: 0 };
    if (entry.blockedUntilMs > nowMs) return entry.blockedUntilMs - nowMs;
    if (nowMs - entry.sinceMs > MINUTE_MS) Object.assign(entry, { count: 0, sinceMs: nowMs });
    entry.count += 1;
    if (entry.count >= perMinute) {
      entry.blockedUntilMs = nowMs + Math.min(MINUTE_MS * 2 ** entry.waits, MAX_LOCKOUT_MS);
      entry.waits += 1;
      entry.count = 0;
    }
    this.#failures.delete(key);
    evictOldest(this.#failures, MAX_ENTRIES);
    this.#failures.set(key, entry);
    return 0;
  }

  clear(key: string): void {
    this.#failures.delete(key);
  }
}

export interface AuthAttemptLimiterOptions {
  readonly redis: Redis;
  readonly keyRing: KeyRing;
  /** Failed attempts allowed per minute before a lockout. */
  readonly perMinute: number;
}

/** After this timeout the in-memory counter is used instead of Redis. */
const REDIS_TIMEOUT_MS = 300;
/** Signed-in users get a higher limit: their failures are usually typos. */
const SIGNED_IN_FACTOR = 2;

/**
 * Brute-force protection, shared by all processes. Attempts are counted per address and account, so that an attacker
 * cannot lock out the owner from elsewhere. Each lockout is twice as long as the last.
 */
export class AuthAttemptLimiter {
  readonly #options: AuthAttemptLimiterOptions;
  readonly #script: RedisScript;
  readonly #fallback = new LocalAttemptCounter();

  constructor(options: AuthAttemptLimiterOptions) {
    this.#options = options;
    this.#script = defineLuaScript(options.redis, 'ttCountAttempt', 'count-attempt.lua', import.meta.url);
  }

  /**
   * Runs `attempt` unless there is a lockout, which also applies to the correct secret. The attempt is counted first,
   * so that parallel requests cannot bypass the limit.
   * @param who identifies the account and the client address
   */
  async guard<T>(who: string, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    return await this.#guard(who, this.#options.perMinute, attempt);
  }

  /** Like `guard`, with the higher limit for signed-in users. */
  async guardSignedIn<T>(who: string, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    return await this.#guard(who, this.#options.perMinute * SIGNED_IN_FACTOR, attempt);
  }

  async #guard<T>(who: string, perMinute: number, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    // Hash the key to keep usernames and addresses out of Redis.
    const key = redisKeys.attempts(this.#options.keyRing.hash('attempts', who).toString('base64url'));
    const waitMs =
      (await withTimeout(async () => Number(await this.#script([key], [perMinute])))) ??
      this.#fallback.count(key, perMinute, performance.now());
    if (waitMs > 0) {
      const retryAfterS = Math.ceil(waitMs / 1000);
      const rejection = errorOutcome('quota-exceeded', `too many attempts: try again in ${retryAfterS} s`);
      return { ok: false, error: { ...rejection.error, retryAfterS } };
    }
    const outcome = await attempt();
    if (outcome.ok) {
      this.#fallback.clear(key);
      await withTimeout(async () => await this.#options.redis.del(key));
    }
    return outcome;
  }
}

/** Returns undefined if Redis fails or times out. */
async function withTimeout<T>(command: () => Promise<T>): Promise<T | undefined> {
  const stop = new AbortController();
  const late = delay(stretchable(REDIS_TIMEOUT_MS), undefined, { signal: stop.signal }).catch(() => undefined);
  try {
    return await Promise.race([command().catch(() => undefined), late]);
  } finally {
    stop.abort();
  }
}
