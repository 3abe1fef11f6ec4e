import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { rejectWith, type Outcome } from '../../../control/outcome.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import { OwnAttempts } from './own-attempts.ts';

export interface AttemptOptions {
  readonly redis: Redis;
  readonly keyRing: KeyRing;
  /** How often somebody may be wrong within a minute before there is a wait. */
  readonly perMinute: number;
}

/** Nobody waits for a Redis that is away. */
const ANSWER_WITHIN_MS = 300;
/** Who is signed in mistypes more than tries. */
const MORE_OF_PEOPLE = 2;

/**
 * Counts attempts to find a secret out, by address and account together, so that nobody can lock the owner out from elsewhere. Each
 * wait is twice the one before. All processes count together.
 */
export class Attempts {
  readonly #options: AttemptOptions;
  readonly #script: Script;
  readonly #own = new OwnAttempts();

  constructor(options: AttemptOptions) {
    this.#options = options;
    this.#script = defineScript(options.redis, 'ttCountAttempt', 'count-attempt.lua', import.meta.url);
  }

  /**
   * Refused before the secret is looked at while there is a wait, also with the right one. It counts before that, too: many at once are
   * no way around the limit.
   *
   * @param who says whose secret it is, and from where somebody tries
   */
  async guard<T>(who: string, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    return await this.#guard(who, this.#options.perMinute, attempt);
  }

  /** The same of somebody who is signed in. */
  async guardSignedIn<T>(who: string, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    return await this.#guard(who, this.#options.perMinute * MORE_OF_PEOPLE, attempt);
  }

  async #guard<T>(who: string, perMinute: number, attempt: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    // Names and addresses are no business of who reads Redis.
    const key = redisKeys.attempts(this.#options.keyRing.hash('attempts', who).toString('base64url'));
    const waitMs =
      (await inTime(async () => Number(await this.#script([key], [perMinute])))) ??
      this.#own.count(key, perMinute, performance.now());
    if (waitMs > 0) {
      const retryAfterS = Math.ceil(waitMs / 1000);
      const refusal = rejectWith('quota-exceeded', `too many attempts: try again in ${retryAfterS} s`);
      return { ok: false, error: { ...refusal.error, retryAfterS } };
    }
    const outcome = await attempt();
    if (outcome.ok) {
      this.#own.clear(key);
      await inTime(async () => await this.#options.redis.del(key));
    }
    return outcome;
  }
}

/** Undefined when Redis does not answer in time, or not at all. */
async function inTime<T>(ask: () => Promise<T>): Promise<T | undefined> {
  const stop = new AbortController();
  const late = delay(ANSWER_WITHIN_MS, undefined, { signal: stop.signal }).catch(() => undefined);
  try {
    return await Promise.race([ask().catch(() => undefined), late]);
  } finally {
    stop.abort();
  }
}
