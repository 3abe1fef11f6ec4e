import { FIRST_CURSOR } from '../../../contracts/alerts/cursor.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRecord } from '../../../contracts/redis/registry.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { changeRegistry } from '../../../control/change-registry.ts';
import { touchDevices } from '../../../control/fleet/devices/write-devices.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import { createShardProgressReader, type ShardProgressReader } from '../../../platform/redis/shard-progress.ts';
import { createBacklogReader, type BacklogReader } from '../../../platform/redis/stream-backlog.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';

/** Unix milliseconds by the clock of Redis, from when each step was first seen to be done. */
interface Milestones {
  /** Ingest refuses the devices, so the log has no later message of theirs. */
  refusedMs?: number;
  /** Detection has forgotten them, so it raises no later alert. */
  forgottenMs?: number;
}

/** Tells when nothing more about some removed devices is on its way through the log, detection and storage. */
export class PipelineDrain {
  readonly #stores: Stores;
  readonly #shardCount: number;
  readonly #readProgress: ShardProgressReader;
  readonly #readBacklog: BacklogReader;
  /** By the devices and their creation, because an id can be removed again. */
  readonly #waiting = new Map<string, Milestones>();

  constructor(stores: Stores, shards: readonly number[]) {
    this.#stores = stores;
    this.#shardCount = shards.length;
    this.#readProgress = createShardProgressReader(stores.redis);
    this.#readBacklog = createBacklogReader(stores.redis);
  }

  async isDrained(devices: readonly string[]): Promise<boolean> {
    if (devices.length === 0) return true;
    const { database, redis } = this.#stores;
    const { rows } = await database.query<{ key: string; version: string }>(
      `SELECT string_agg(id || ' ' || created_at, ',' ORDER BY id) AS key, coalesce(max(registry_version), 0)::text AS version
       FROM devices WHERE id = ANY($1)`,
      [devices],
    );
    const { key = '', version = '0' } = rows[0] ?? {};
    const milestones = this.#waiting.get(key) ?? {};
    this.#waiting.set(key, milestones);
    if (!(await this.#isProjected(devices, version))) return false;
    milestones.refusedMs ??= await this.#readTimeMs();
    const shards = [...new Set(devices.map((device) => shardOf(device, this.#shardCount)))];
    if (!(await this.#isForgotten(devices, shards, milestones.refusedMs))) return false;
    milestones.forgottenMs ??= await this.#readTimeMs();
    if ((await new StorageWatermark(redis, shards).readMs()) < milestones.refusedMs) return false;
    return await this.#areAlertsStored(milestones.forgottenMs);
  }

  async #isProjected(devices: readonly string[], version: string): Promise<boolean> {
    const { redis } = this.#stores;
    if (BigInt((await redis.get(redisKeys.registryVersion)) ?? '0') < BigInt(version)) return false;
    const records = await redis.hmget(redisKeys.devices, ...devices);
    if (records.every((json) => json === null || parseDeviceRecord(json).removed === true)) return true;
    // Release 0.6.0 projects the devices of a removed demo without that mark.
    await changeRegistry(this.#stores, SYSTEM_ACTOR, { needs: 'admin' }, async (client, next) => {
      await touchDevices(client, devices, next);
      return successResult({ result: {}, audit: [] });
    });
    return false;
  }

  /** Detection deletes a device's last-seen record in the checkpoint that deletes the rest of its state. */
  async #isForgotten(devices: readonly string[], shards: readonly number[], refusedMs: number): Promise<boolean> {
    const progress = await this.#readProgress(shards);
    if (progress.some(({ unevaluatedSinceMs = Infinity }) => unevaluatedSinceMs <= refusedMs)) return false;
    const known = await Promise.all(
      devices.map((id) => this.#stores.redis.hexists(redisKeys.contacts(shardOf(id, this.#shardCount)), id)),
    );
    return !known.includes(1);
  }

  async #areAlertsStored(untilMs: number): Promise<boolean> {
    const { redis } = this.#stores;
    const nowMs = await this.#readTimeMs();
    const [live] = await this.#readBacklog([{ key: redisKeys.alerts, group: consumerGroups.storeAlerts }]);
    if (live !== undefined && live.entries > 0 && nowMs - live.ageS * 1000 <= untilMs) return false;
    const stored = (await redis.get(redisKeys.pastAlertsStored)) ?? FIRST_CURSOR;
    return (await redis.xrange(redisKeys.pastAlerts, `(${stored}`, untilMs, 'COUNT', 1)).length === 0;
  }

  async #readTimeMs(): Promise<number> {
    const [seconds, microseconds] = await this.#stores.redis.time();
    return Number(seconds) * 1000 + Math.floor(Number(microseconds) / 1000);
  }
}
