import type { QuotaUsage } from '../../core/limits/rate-limit-quota.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript, type RedisScript } from './script.ts';

/** Runs limit.lua for the keys of one node. Rejects if Redis fails. */
export class RateLimitScript {
  readonly #script: RedisScript;

  constructor(redis: Redis) {
    this.#script = defineLuaScript(redis, 'ttLimit', 'limit.lua', import.meta.url);
  }

  /** Returns the theoretical arrival time for each key and policy, in microseconds from now. */
  async run(usage: readonly QuotaUsage[]): Promise<readonly (readonly number[])[]> {
    const keys = usage.map(({ key }) => key);
    const values = usage.flatMap(({ usedUs }) => [usedUs.length, ...usedUs]);
    const reply = await this.#script(keys, values);
    const numbers = Array.isArray(reply) ? reply.map(Number) : [];
    let at = 0;
    return usage.map(({ usedUs }) => numbers.slice(at, (at += usedUs.length)));
  }
}
