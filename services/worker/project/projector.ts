import { randomUUID } from 'node:crypto';
import type { Pool } from 'pg';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { serialiseRegistryChange } from '../../../contracts/redis/registry-change.ts';
import { Activity } from '../../../platform/lifecycle/ticks.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { SnapshotPublisher } from '../../../platform/redis/database-changes.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';
import { ProjectionWriter, PROJECTION_HASH_KEYS, type HashFieldUpdate } from './projection-writer.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import {
  loadRegistryRows,
  loadRegistryRecordCounts,
  loadRegistryVersions,
  loadReportIntervalsJson,
  type RegistryRows,
} from './registry-source.ts';

/**
 * Keeps the registry's projection in Redis in sync with the database. Each write names its base version and writer, so
 * that concurrent projectors cannot undo each other. A projection that is missing, from another database, or has stale
 * records is rebuilt.
 */
export class RegistryProjector {
  /** Noted by each check that finds that any program has committed anything. */
  readonly commits = new Activity();
  readonly #redis: Redis;
  readonly #database: Pool;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;
  readonly #script: RedisScript;
  readonly #raise: RedisScript;
  readonly #snapshots: SnapshotPublisher;

  readonly #shardCount: number;
  /** The trust version that this process has written to every shard. */
  #trust: string | undefined;
  #currentAtMs = performance.now();
  #version = 0;
  #audit: string | null = null;

  constructor(redis: Redis, database: Pool, shardCount: number, observers: WorkerObservability) {
    this.#redis = redis;
    this.#shardCount = shardCount;
    this.#database = database;
    this.#metrics = observers.metrics;
    this.#log = observers.log;
    this.#script = defineLuaScript(redis, 'ttProject', 'project.lua', import.meta.url);
    this.#raise = defineLuaScript(redis, 'ttRaiseTrust', 'raise-trust.lua', import.meta.url);
    this.#snapshots = new SnapshotPublisher(redis);
  }

  /** The registry version last read from the database. */
  get version(): number {
    return this.#version;
  }

  /** Seconds since the projection was last known to match the database. */
  get staleSeconds(): number {
    return (performance.now() - this.#currentAtMs) / 1000;
  }

  /** Returns whether the registry or the audit log has changed since the last check. */
  async check(): Promise<boolean> {
    const [startedMs, version, audit] = [performance.now(), this.#version, this.#audit];
    if (await this.#bringUpToDate()) this.#currentAtMs = startedMs;
    return version !== this.#version || audit !== this.#audit;
  }

  /** Returns false if another projector interfered. */
  async #bringUpToDate(): Promise<boolean> {
    const [{ version, trust, audit, snapshot }, [projected = null, named = null]] = await Promise.all([
      loadRegistryVersions(this.#database),
      this.#redis.mget(redisKeys.registryVersion, redisKeys.registryNamedVersion),
    ]);
    this.#version = Number(version);
    this.#audit = audit;
    if (this.#snapshots.report(snapshot)) this.commits.note();
    if (projected === version && named === version && trust === this.#trust) return true;
    const channel = databaseScopedChannel(this.#redis, redisChannels.registryChanged);
    const write = new ProjectionWriter(this.#script, channel, randomUUID(), projected ?? '');
    const isNew = projected === null || BigInt(projected) > BigInt(version);
    const after = named !== null && projected !== null && BigInt(named) <= BigInt(projected) ? named : '0';
    const changed = isNew ? undefined : await loadRegistryRows(this.#database, after);
    if (changed !== undefined && !(await write.apply(updatesOf(changed)))) return false;
    const whole = isNew || (await this.#hasStaleRecords());
    if (whole) {
      const rows = await loadRegistryRows(this.#database, '0');
      if (!(await write.apply([...updatesOf(rows), ...(await this.#staleFields(rows))]))) return false;
    }
    // Raise the trust version after the records and before the version, so that a process that sees it finds the new
    // records.
    if (isNew || trust !== this.#trust) await this.#raiseTrust(trust, isNew);
    await this.#redis.set(redisKeys.reportIntervals, await loadReportIntervalsJson(this.#database));
    const listed = whole ? undefined : changed;
    const [devices, rules] = [listed?.devices, listed?.rules].map((records) => records && [...records.keys()]);
    if (projected !== version)
      await this.#redis.set(
        redisKeys.registryChange,
        serialiseRegistryChange(projected ?? '', version, devices, rules),
      );
    const isDone = await write.finish(version);
    if (isDone) {
      await this.#redis.set(redisKeys.registryNamedVersion, version);
      this.#metrics.projections.inc();
      this.#log.info({ version, whole, changes: write.changes }, 'projected the registry to Redis');
    }
    return isDone;
  }

  /** Detects deleted rows, which leave no trace in the database, by comparing record counts. */
  async #hasStaleRecords(): Promise<boolean> {
    const { devices, apiKeys, rules, zones, enrolmentTokens, ipBlocks, places, ruleExtensions, maintenance } =
      await loadRegistryRecordCounts(this.#database);
    const held = await Promise.all(PROJECTION_HASH_KEYS.map((hash) => this.#redis.hlen(hash)));
    return [devices, apiKeys, rules, zones, enrolmentTokens, ipBlocks, places, ruleExtensions, maintenance].some(
      (size, index) => (held[index] ?? 0) > size,
    );
  }

  async #raiseTrust(trust: string, whole: boolean): Promise<void> {
    const shards = Array.from({ length: this.#shardCount }, (_, shard) => shard);
    await Promise.all(shards.map((shard) => this.#raise([redisKeys.trustVersion(shard)], [trust, whole ? '1' : ''])));
    this.#trust = trust;
  }

  /** Returns deletions for the Redis fields that are no longer in the database. */
  async #staleFields(rows: RegistryRows): Promise<HashFieldUpdate[]> {
    const known = mapsOf(rows);
    const updates: HashFieldUpdate[] = [];
    for (const [index, hash] of PROJECTION_HASH_KEYS.entries()) {
      for (const field of await this.#redis.hkeys(hash)) {
        if (known[index]?.has(field) !== true) updates.push([index + 1, field, '']);
      }
    }
    return updates;
  }
}

function updatesOf(rows: RegistryRows): HashFieldUpdate[] {
  return mapsOf(rows).flatMap((records, index) =>
    [...records].map(([field, record]): HashFieldUpdate => [
      index + 1,
      field,
      record === null ? '' : JSON.stringify(record),
    ]),
  );
}

/** Returns the record maps in the order of `PROJECTION_HASH_KEYS`. */
function mapsOf(rows: RegistryRows): readonly ReadonlyMap<string, unknown>[] {
  return [
    rows.devices,
    rows.apiKeys,
    rows.rules,
    rows.zones,
    rows.enrolmentTokens,
    rows.ipBlocks,
    rows.places,
    rows.ruleExtensions,
    rows.maintenance,
  ];
}
