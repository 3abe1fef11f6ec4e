import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { LateMinute } from '../../../core/detection/engine/late-minutes.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';

/** Per call and shard. Larger batches would block Redis and delay live alerts. */
const BATCH_SIZE = 500;

export interface QueuedLateMinute extends LateMinute {
  readonly shard: number;
}

/** The late minutes that have yet to be searched for earthquakes. Writes are idempotent, and need no fencing token. */
export class LateMinuteQueue {
  readonly #redis: Redis;
  readonly #add: RedisScript;
  readonly #remove: RedisScript;

  constructor(redis: Redis) {
    this.#redis = redis;
    this.#add = defineLuaScript(redis, 'ttAddLateMinutes', 'add-late-minutes.lua', import.meta.url);
    this.#remove = defineLuaScript(redis, 'ttRemoveLateMinutes', 'remove-late-minutes.lua', import.meta.url);
  }

  async add(shard: number, minutes: readonly LateMinute[]): Promise<void> {
    await runInBatches(this.#add, shard, minutes);
  }

  /** Returns those that have waited longest, and the newest, which show where uploads are still running. */
  async read(shard: number): Promise<readonly QueuedLateMinute[]> {
    const key = redisKeys.lateMinutes(shard);
    const flat = await this.#redis.zrange(key, '0', String(BATCH_SIZE - 1), 'WITHSCORES');
    const isCut = flat.flat().length === 2 * BATCH_SIZE;
    const all = [flat, isCut ? await this.#redis.zrange(key, String(-BATCH_SIZE), '-1', 'WITHSCORES') : []].flat(2);
    return all.flatMap((member, index) => {
      if (index % 2 === 1) return [];
      const device = member.slice(member.indexOf('|') + 1);
      return [{ shard, device, minute: Number.parseInt(member, 10), arrivedMs: Number(all[index + 1]) }];
    });
  }

  async remove(minutes: readonly QueuedLateMinute[]): Promise<void> {
    for (const shard of new Set(minutes.map((each) => each.shard))) {
      await runInBatches(
        this.#remove,
        shard,
        minutes.filter((each) => each.shard === shard),
      );
    }
  }
}

async function runInBatches(script: RedisScript, shard: number, minutes: readonly LateMinute[]): Promise<void> {
  for (let start = 0; start < minutes.length; start += BATCH_SIZE) {
    const pairs = minutes
      .slice(start, start + BATCH_SIZE)
      .flatMap(({ device, minute, arrivedMs }) => [String(arrivedMs), `${minute}|${device}`]);
    await script([redisKeys.lateMinutes(shard)], [pairs]);
  }
}
