import type { Pool } from 'pg';
import { QUARTER_HOUR_S, type IngestCounts, type RejectionCount } from '../../../contracts/redis/ingest-counts.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { deviceZonesSql } from '../../../control/fleet/zones/device-in-zone.ts';

/** A device's state at the time of an uptime sample. */
export interface DeviceUptimeSample {
  readonly device: string;
  readonly isOnline: boolean;
  /** Total number of messages received from the device. */
  readonly packs: number;
}

const time = (seconds: string): string => `to_timestamp(${seconds}::float8)`;

/** Stores fleet statistics. Counters are running totals and the larger value wins, so rewriting them is idempotent. */
export class StatisticsStore {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  async storeIntake(intake: readonly IngestCounts[]): Promise<void> {
    if (intake.length === 0) return;
    await this.#database.query(
      `INSERT INTO fleet_quarters AS q (time, zones, packs, readings)
       SELECT ${time('from_s')}, string_to_array(zones, ','), packs, readings
       FROM unnest($1::float8[], $2::text[], $3::bigint[], $4::bigint[]) AS i (from_s, zones, packs, readings)
       ON CONFLICT (time, zones) DO UPDATE
         SET packs = greatest(q.packs, excluded.packs), readings = greatest(q.readings, excluded.readings)`,
      [
        intake.map(({ fromS }) => fromS),
        intake.map(({ zones }) => zones.join(',')),
        intake.map(({ packs }) => packs),
        intake.map(({ readings }) => readings),
      ],
    );
  }

  async storeRejections(rejections: readonly RejectionCount[]): Promise<void> {
    if (rejections.length === 0) return;
    await this.#database.query(
      `INSERT INTO refused_quarters AS q (time, code, device_id, refused)
       SELECT ${time('from_s')}, code, device, refused
       FROM unnest($1::float8[], $2::text[], $3::text[], $4::bigint[]) AS r (from_s, code, device, refused)
       ON CONFLICT (time, code, device_id) DO UPDATE SET refused = greatest(q.refused, excluded.refused)`,
      [
        rejections.map(({ fromS }) => fromS),
        rejections.map(({ code }) => code),
        rejections.map(({ device }) => device),
        rejections.map(({ count }) => count),
      ],
    );
  }

  /**
   * Records one uptime sample for every enabled device. Devices missing from `sampled` count as offline, but a device's
   * own uptime starts only with its first reading.
   */
  async storeSample(sampled: readonly DeviceUptimeSample[], nowMs: number): Promise<void> {
    const nowS = nowMs / 1000;
    await this.#database.query(
      `WITH standing AS MATERIALIZED (
         SELECT d.id, coalesce(s.is_heard, false) AS is_heard, coalesce(s.packs, 0) AS packs,
                s.id IS NOT NULL OR EXISTS (SELECT FROM metrics m WHERE m.device_id = d.id) AS has_reported,
                ${deviceZonesSql()} AS zones
         FROM devices d LEFT JOIN unnest($1::text[], $2::boolean[], $3::bigint[]) AS s (id, is_heard, packs) ON s.id = d.id
         WHERE NOT d.disabled),
       hours AS (
         INSERT INTO device_hours AS h (device_id, time, samples, heard, packs)
         SELECT id, ${time('$4')}, 1, is_heard::integer, packs FROM standing WHERE has_reported
         ON CONFLICT (device_id, time) DO UPDATE
           SET samples = h.samples + 1, heard = h.heard + excluded.heard, packs = greatest(h.packs, excluded.packs))
       INSERT INTO fleet_quarters AS q (time, zones, samples, devices, heard)
       SELECT ${time('$5')}, zones, 1, count(*), count(*) FILTER (WHERE is_heard) FROM standing GROUP BY zones
       ON CONFLICT (time, zones) DO UPDATE
         SET samples = q.samples + 1, devices = q.devices + excluded.devices, heard = q.heard + excluded.heard`,
      [
        sampled.map(({ device }) => device),
        sampled.map(({ isOnline }) => isOnline),
        sampled.map(({ packs }) => packs),
        Math.floor(nowS / HOUR_S) * HOUR_S,
        Math.floor(nowS / QUARTER_HOUR_S) * QUARTER_HOUR_S,
      ],
    );
  }
}
