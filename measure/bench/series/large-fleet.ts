/** A fleet that exists only in Redis. Its registry records and messages are written as the projector and ingest would. */
import type { Redis } from 'ioredis';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { DeviceRecordJson } from '../../../contracts/redis/registry.ts';
import { serialiseRegistryChange } from '../../../contracts/redis/registry-change.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';

const UNITS = { temperature: 'Cel', humidity: '%RH', pressure: 'Pa', battery: 'V' };
const BATCH = 1000;

export const fleetDeviceId = (index: number): string => `cold-store-sensor-${index}`;

export class LargeFleet {
  readonly #redis: Redis;
  readonly #shards: number;

  constructor(redis: Redis, shards: number) {
    this.#redis = redis;
    this.#shards = shards;
  }

  async register(ids: readonly string[]): Promise<void> {
    for (let first = 0; first < ids.length; first += BATCH) {
      const fields = ids.slice(first, first + BATCH).flatMap((id) => [id, JSON.stringify(recordOf(id))]);
      await this.#redis.hset(redisKeys.devices, ...fields);
    }
  }

  async saveRule(rule: Rule): Promise<void> {
    await this.#redis.hset(redisKeys.rules, rule.id, JSON.stringify(rule));
    const from = (await this.#redis.get(redisKeys.registryVersion)) ?? '0';
    const to = String(Number(from) + 1);
    await this.#redis.set(redisKeys.registryChange, serialiseRegistryChange(from, to, []));
    await this.#redis.set(redisKeys.registryVersion, to);
    await this.#redis.publish(redisChannels.registryChanged, to);
  }

  /** Appends a message with all four metrics. */
  async report(device: string, temperature: number): Promise<void> {
    const values: Readonly<Record<string, number>> = {
      temperature,
      humidity: 61.25,
      pressure: 101_325,
      battery: 3.012,
    };
    const nowUs = Date.now() * 1000;
    const readings = Object.entries(UNITS).map(([name, unit]) => numberReading(name, nowUs, values[name] ?? 0, unit));
    const pack = encodePack({ device, readings, receivedUs: nowUs, createdUs: nowUs - (nowUs % 1e6) });
    await this.#redis.xadd(redisKeys.readings(shardOf(device, this.#shards)), '*', ADMITTED_PACK_FIELD, pack);
  }
}

function recordOf(id: string): DeviceRecordJson {
  const validity = { not_before_ms: null, not_after_ms: null, revoked_at_ms: null };
  const key = { public_key: 'p'.repeat(87), thumbprint: 't'.repeat(43), ...validity };
  const place = { site: null, owner: null, position: { lat: 47.5, lon: 19.04, alt_m: null }, zones: [] };
  return { id, class: 'fixed', disabled: false, ...place, tags: ['fridge'], keys: { key }, metrics: UNITS };
}
