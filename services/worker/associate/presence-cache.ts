import { PresenceHashParser, ruleOfPresenceField } from '../../../contracts/redis/presence.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { isPresent, type DevicePresence } from '../../../core/detection/quorum/presence.ts';
import type { PresenceByRule } from '../../../core/detection/quorum/quorum-engine.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Presence records of devices that have not been seen for this long are deleted. */
const PRESENCE_TTL_US = 86_400e6;

/** A hash is reread after this time even if its version is unchanged, so that its expired records are deleted. */
const MAX_CACHE_AGE_MS = 2000;

interface Shard {
  readonly reader: PresenceHashParser;
  heard: ReadonlyMap<string, DevicePresence>;
  version: string | null;
  readAtMs: number;
}

/**
 * Caches the device presence that detection writes for all shards (at most a second old). It is refreshed several times
 * a second during an earthquake, so shards whose version is unchanged are skipped.
 */
export class PresenceCache {
  /** Whether the last `read` found a device added, removed or moved. */
  isMoved = false;
  readonly #redis: Redis;
  /** A shard retains its previous records while its cluster node does not respond. */
  readonly #shards: readonly Shard[];
  readonly #byRule = new Map<string, Map<string, DevicePresence>>();

  constructor(redis: Redis, shardCount: number) {
    this.#redis = redis;
    this.#shards = Array.from({ length: shardCount }, () => {
      return { reader: new PresenceHashParser(), heard: new Map(), version: null, readAtMs: -Infinity };
    });
  }

  /** Returns the same maps on every call, updated in place. */
  async read(nowUs: number): Promise<PresenceByRule> {
    this.isMoved = false;
    await Promise.allSettled(this.#shards.map((shard, number) => this.#readShard(shard, number, nowUs)));
    return this.#byRule;
  }

  /** When any of these trigger rules last heard a device that is now offline; undefined if it is online or unknown. */
  silentSinceUs(device: string, rules: readonly string[], nowUs: number): number | undefined {
    const records = rules.flatMap((rule) => this.#byRule.get(rule)?.get(device) ?? []);
    if (records.length === 0 || records.some((record) => isPresent(record, nowUs))) return undefined;
    return Math.max(...records.map(({ atUs }) => atUs));
  }

  async #readShard(shard: Shard, number: number, nowUs: number): Promise<void> {
    // Read the version before the hash, so that a concurrent write is picked up next time.
    const version = await this.#redis.get(redisKeys.presenceVersion(number));
    const isUnchanged = version !== null && version === shard.version;
    if (isUnchanged && performance.now() - shard.readAtMs < MAX_CACHE_AGE_MS) return;
    const key = redisKeys.presence(number);
    const { heard, unreadable } = shard.reader.read(await this.#redis.hgetall(key));
    const expired = [...unreadable];
    for (const [field, record] of heard) {
      if (nowUs - record.atUs > PRESENCE_TTL_US) {
        heard.delete(field);
        expired.push(field);
      } else if (shard.heard.get(field) !== record) this.#set(field, record);
    }
    for (const [field, { device }] of shard.heard)
      if (!heard.has(field)) this.#delete(ruleOfPresenceField(field), device);
    shard.heard = heard;
    shard.version = version;
    shard.readAtMs = performance.now();
    if (expired.length > 0) await this.#redis.hdel(key, ...expired);
  }

  #set(field: string, record: DevicePresence): void {
    const rule = ruleOfPresenceField(field);
    const known = this.#byRule.get(rule) ?? new Map<string, DevicePresence>();
    this.#byRule.set(rule, known);
    const before = known.get(record.device)?.position;
    known.set(record.device, record);
    if (before?.lat !== record.position.lat || before.lon !== record.position.lon) this.isMoved = true;
  }

  #delete(rule: string, device: string): void {
    if (this.#byRule.get(rule)?.delete(device) === true) this.isMoved = true;
  }
}
