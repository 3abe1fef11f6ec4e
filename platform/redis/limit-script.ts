import type { AllowanceUsage } from '../../core/limits/allowance.ts';
import type { Redis } from './open-redis.ts';
import { defineScript, type Script } from './script.ts';

/** Runs limit.lua for keys of one node. Rejects when Redis does not answer. */
export class LimitScript {
  readonly #script: Script;

  constructor(redis: Redis) {
    this.#script = defineScript(redis, 'ttLimit', 'limit.lua', import.meta.url);
  }

  /** Answers for each key and policy the theoretical arrival time, microseconds from now. */
  async run(passed: readonly AllowanceUsage[]): Promise<readonly (readonly number[])[]> {
    const keys = passed.map(({ key }) => key);
    const values = passed.flatMap(({ usedUs }) => [usedUs.length, ...usedUs]);
    const reply = await this.#script(keys, values);
    const numbers = Array.isArray(reply) ? reply.map(Number) : [];
    let at = 0;
    return passed.map(({ usedUs }) => numbers.slice(at, (at += usedUs.length)));
  }
}
