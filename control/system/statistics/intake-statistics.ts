import type { Pool } from 'pg';
import { HOUR_S } from '../../../core/time/units.ts';
import { inTimeRangeSql, bucketNumberSql, type StatisticsScope } from './statistics-scope.ts';

/** Ingest totals of one time bucket for the devices that share a set of zones. */
export interface IngestStatsBucket {
  /** Bucket number, starting at 1. */
  readonly step: number;
  readonly zones: readonly string[];
  readonly readings: number;
  readonly packs: number;
  /** Number of presence samples. `devices` and `heard` are the enabled and online devices summed over those samples. */
  readonly samples: number;
  readonly devices: number;
  readonly heard: number;
}

/** Loads ingest totals per time bucket, omitting buckets without data. */
export async function loadIngestStats(database: Pool, scope: StatisticsScope): Promise<readonly IngestStatsBucket[]> {
  return await (scope.device === undefined
    ? loadFleetIntake(database, scope)
    : loadDeviceIntake(database, scope, scope.device));
}

async function loadFleetIntake(
  database: Pool,
  { stepsS, toS, zones }: StatisticsScope,
): Promise<readonly IngestStatsBucket[]> {
  const { rows } = await database.query<IngestStatsBucket>(
    `SELECT ${bucketNumberSql('time')} AS step, zones, sum(readings)::float8 AS readings, sum(packs)::float8 AS packs,
            sum(samples)::float8 AS samples, sum(devices)::float8 AS devices, sum(heard)::float8 AS heard
     FROM fleet_quarters WHERE ${inTimeRangeSql('time')} AND ($3::text[] IS NULL OR zones && $3) GROUP BY 1, 2`,
    [stepsS, toS, zones],
  );
  return rows;
}

/**
 * Counts readings from the hourly (UTC) rollups. An hour that a bucket boundary splits, as midnight does in Kolkata,
 * uses the minute rollups.
 */
async function loadDeviceIntake(
  database: Pool,
  { stepsS, toS }: StatisticsScope,
  device: string,
): Promise<readonly IngestStatsBucket[]> {
  const splitHours = [
    ...new Set([...stepsS, toS].filter((s) => s % HOUR_S !== 0).map((s) => Math.floor(s / HOUR_S) * HOUR_S)),
  ];
  const { rows } = await database.query<Omit<IngestStatsBucket, 'zones'>>(
    `WITH counted AS (
       SELECT ${bucketNumberSql('r.time')} AS step, sum(r.readings) AS readings
       FROM metrics m JOIN readings_hour r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
       WHERE m.device_id = $3 AND ${inTimeRangeSql('r.time')} AND date_part('epoch', r.time) <> ALL($4::float8[]) GROUP BY 1
       ${splitHours.length === 0 ? '' : SPLIT_HOUR_READINGS}),
     heard AS (
       SELECT ${bucketNumberSql('time')} AS step, sum(samples) AS samples, sum(heard) AS heard, sum(packs - before) AS packs
       FROM (SELECT time, samples, heard, packs, coalesce(lag(packs) OVER (ORDER BY time), 0) AS before FROM device_hours
             WHERE device_id = $3 AND time >= to_timestamp(($1::float8[])[1] - ${24 * HOUR_S}) AND time < to_timestamp($2::float8)) h
       WHERE ${inTimeRangeSql('time')} GROUP BY 1)
     SELECT step, coalesce(readings, 0)::float8 AS readings, coalesce(packs, 0)::float8 AS packs,
            coalesce(samples, 0)::float8 AS samples, coalesce(samples, 0)::float8 AS devices, coalesce(heard, 0)::float8 AS heard
     FROM (SELECT step, sum(readings) AS readings FROM counted GROUP BY step) c FULL JOIN heard USING (step)`,
    [stepsS, toS, device, splitHours],
  );
  return rows.map((row) => ({ ...row, zones: [] }));
}

const SPLIT_HOUR_READINGS = `UNION ALL
  SELECT ${bucketNumberSql('r.time')}, sum(r.readings)
  FROM metrics m CROSS JOIN unnest($4::float8[]) AS parted (from_s) CROSS JOIN LATERAL (
    SELECT time, readings FROM minute_parts WHERE device_id = m.device_id AND metric_id = m.metric_id
      AND time >= to_timestamp(from_s) AND time < to_timestamp(from_s + ${HOUR_S}) AND ${inTimeRangeSql('time')}
      AND last_at >= to_timestamp(from_s) AND last_at < to_timestamp(from_s + ${24 * HOUR_S})
      AND last_at >= to_timestamp(($1::float8[])[1]) AND last_at < to_timestamp($2::float8 + ${24 * HOUR_S}) OFFSET 0) r
  WHERE m.device_id = $3 GROUP BY 1`;
