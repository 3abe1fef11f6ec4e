import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';
import { isHeldMetric, type HeldValue } from '../../../core/detection/series/series-store.ts';
import { isAheadUs } from '../../../core/time/clock-step.ts';
import { DAY_US } from '../../../core/time/units.ts';
import {
  listSeries,
  readSeries,
  type NamedSeries,
  type SeriesReading,
} from '../../../platform/postgres/readings/read-series.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';
import { readShardRedisTime } from './log-time.ts';
import type { OwnedShard } from './owned-shards.ts';

const DEVICES_PER_STATEMENT = 50;

/**
 * Gives series the values that they had under an earlier release, from the past day in the database. Detection does not
 * wait for it: until then, a series without a value waits for its next reading.
 */
export class SeriesFiller {
  readonly #redis: Redis;
  readonly #database: Pool;
  /** A time of the log's clock by which each shard had been evaluated to its end. */
  readonly #caughtUpUs = new WeakMap<OwnedShard, number>();

  constructor(redis: Redis, database: Pool) {
    this.#redis = redis;
    this.#database = database;
  }

  async pass(unfilled: readonly (readonly [number, OwnedShard])[], stop?: AbortSignal): Promise<void> {
    for (const [shard, owned] of unfilled) {
      if (owned.detector.isBehind) continue;
      const caughtUpUs = this.#caughtUpUs.get(owned) ?? (await readShardRedisTime(this.#redis, shard));
      this.#caughtUpUs.set(owned, caughtUpUs);
      // Otherwise the newest stored reading may not be the newest.
      if ((await new StorageWatermark(this.#redis, [shard]).readMs()) * 1000 < caughtUpUs) continue;
      await this.#fill(owned, caughtUpUs - DAY_US, stop);
    }
  }

  async #fill(owned: OwnedShard, fromUs: number, stop: AbortSignal | undefined): Promise<void> {
    const devices = [...owned.intake.lastSeen].filter(([, { atUs }]) => atUs >= fromUs).map(([device]) => device);
    for (let first = 0; first < devices.length; first += DEVICES_PER_STATEMENT) {
      if (stop?.aborted === true) return;
      const startedMs = performance.now();
      await this.#fillDevices(owned, devices.slice(first, first + DEVICES_PER_STATEMENT), fromUs);
      // The embedded database has one session, and storing readings has priority.
      await delay(performance.now() - startedMs);
    }
    owned.dirty.isUnfilled = false;
  }

  async #fillDevices(
    { detector, intake, sweep }: OwnedShard,
    devices: readonly string[],
    fromUs: number,
  ): Promise<void> {
    const { series } = detector.states;
    const known = await listSeries(this.#database, devices);
    const empty = known.filter(({ device, name }) => isHeldMetric(name) && !series.valueOf(device, name));
    const calibrated = await loadSeriesAs(this.#database, empty, 'calibrated');
    const newest = await readSeries(this.#database, calibrated, { fromUs, limit: 1, newest: true });
    for (const [index, key] of empty.entries()) {
      const [reading] = newest[index] ?? [];
      // A reading that detection has yet to evaluate will fill the series by itself.
      if (reading === undefined || reading.receivedUs > (intake.lastSeen.get(key.device)?.atUs ?? 0)) continue;
      const held = heldValueOf(key, reading);
      if (held === undefined) continue;
      series.fill(key.device, held);
      sweep.add(key.device);
    }
  }
}

/** Undefined for a reading that rules cannot use, or whose date in the future may hide later ones. */
function heldValueOf({ name, unit }: NamedSeries, reading: SeriesReading): HeldValue | undefined {
  const { timeUs, receivedUs, value, late } = reading;
  if (value === null || typeof value === 'string' || isAheadUs(timeUs, receivedUs)) return undefined;
  const ageUs = late ? Math.max(0, receivedUs - timeUs) : 0;
  return { metric: name, timeUs, arrivedUs: receivedUs, ageUs, value: Number(value), unit: unit ?? undefined };
}
