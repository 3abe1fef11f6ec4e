import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { changedRulesOf } from '../../contracts/redis/registry-change.ts';
import type { Redis } from './open-redis.ts';
import { readRuleRecords } from './read-projection.ts';

type RuleRecords = ReadonlyMap<string, string>;

/** Follows the projected rules. There may be thousands, so it reads only those that a change names, if it can. */
export class ProjectedRuleReader {
  readonly #redis: Redis;
  #last: { readonly version: string | null; readonly records: RuleRecords } = { version: null, records: new Map() };

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** The JSON of every rule, by id. Returns the same map for as long as no rule changes. */
  async read(): Promise<RuleRecords> {
    const started = this.#last;
    // The version is written after the records, so they are at least as new.
    const [version = null, change = null] = await this.#redis.mget(redisKeys.registryVersion, redisKeys.registryChange);
    const ids = changedRulesOf(change, started.version, version);
    const read = await readRuleRecords(this.#redis, ids);
    // Concurrent reads of one version must return one map, or each would cause an index of its own.
    const last = this.#last.version === version ? this.#last : started;
    if (ids !== undefined && read.size < ids.length) {
      this.#last = { ...last, version: null };
      return await this.read();
    }
    const isComplete = ids !== undefined || read.size === last.records.size;
    const isSame = isComplete && [...read].every(([id, json]) => last.records.get(id) === json);
    const unread = ids === undefined ? [] : last.records;
    const records = isSame ? last.records : new Map([...unread, ...read]);
    this.#last = { version, records };
    return records;
  }
}
