import type { Pool } from 'pg';
import { inRange, stepOf, type StatisticsScope } from './statistics-scope.ts';

/** What came in a step from the devices that were in the same zones. */
export interface IntakeStep {
  /** From 1 on. */
  readonly step: number;
  readonly zones: readonly string[];
  readonly readings: number;
  readonly packs: number;
  /** How often somebody looked, and the sums of the devices that were in service and of those that were heard. */
  readonly samples: number;
  readonly devices: number;
  readonly heard: number;
}

/** Steps in which nothing is known are left out. */
export async function loadIntake(database: Pool, scope: StatisticsScope): Promise<readonly IntakeStep[]> {
  return await (scope.device === undefined
    ? loadOfFleet(database, scope)
    : loadOfDevice(database, scope, scope.device));
}

async function loadOfFleet(database: Pool, { stepsS, toS, zones }: StatisticsScope): Promise<readonly IntakeStep[]> {
  const { rows } = await database.query<IntakeStep>(
    `SELECT ${stepOf('time')} AS step, zones, sum(readings)::float8 AS readings, sum(packs)::float8 AS packs,
            sum(samples)::float8 AS samples, sum(devices)::float8 AS devices, sum(heard)::float8 AS heard
     FROM fleet_quarters WHERE ${inRange('time')} AND ($3::text[] IS NULL OR zones && $3) GROUP BY 1, 2`,
    [stepsS, toS, zones],
  );
  return rows;
}

const HOUR_S = 3600;

/**
 * Readings by the rollups of whole hours, which are of UTC: an hour in which a step begins, as each day does in Kolkata, is counted by
 * its minutes.
 */
async function loadOfDevice(
  database: Pool,
  { stepsS, toS }: StatisticsScope,
  device: string,
): Promise<readonly IntakeStep[]> {
  const parted = [
    ...new Set([...stepsS, toS].filter((s) => s % HOUR_S !== 0).map((s) => Math.floor(s / HOUR_S) * HOUR_S)),
  ];
  const { rows } = await database.query<Omit<IntakeStep, 'zones'>>(
    `WITH counted AS (
       SELECT ${stepOf('r.time')} AS step, sum(r.readings) AS readings
       FROM metrics m JOIN readings_hour r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
       WHERE m.device_id = $3 AND ${inRange('r.time')} AND date_part('epoch', r.time) <> ALL($4::float8[]) GROUP BY 1
       ${parted.length === 0 ? '' : OF_PARTED_HOURS}),
     heard AS (
       SELECT ${stepOf('time')} AS step, sum(samples) AS samples, sum(heard) AS heard, sum(packs - before) AS packs
       FROM (SELECT time, samples, heard, packs, coalesce(lag(packs) OVER (ORDER BY time), 0) AS before FROM device_hours
             WHERE device_id = $3 AND time >= to_timestamp(($1::float8[])[1]) - interval '1 day' AND time < to_timestamp($2::float8)) h
       WHERE ${inRange('time')} GROUP BY 1)
     SELECT step, coalesce(readings, 0)::float8 AS readings, coalesce(packs, 0)::float8 AS packs,
            coalesce(samples, 0)::float8 AS samples, coalesce(samples, 0)::float8 AS devices, coalesce(heard, 0)::float8 AS heard
     FROM (SELECT step, sum(readings) AS readings FROM counted GROUP BY step) c FULL JOIN heard USING (step)`,
    [stepsS, toS, device, parted],
  );
  return rows.map((row) => ({ ...row, zones: [] }));
}

const OF_PARTED_HOURS = `UNION ALL
  SELECT ${stepOf('r.time')}, sum(r.readings)
  FROM metrics m CROSS JOIN unnest($4::float8[]) AS parted (from_s) CROSS JOIN LATERAL (
    SELECT time, readings FROM readings_minute WHERE device_id = m.device_id AND metric_id = m.metric_id
      AND time >= to_timestamp(from_s) AND time < to_timestamp(from_s + ${HOUR_S}) AND ${inRange('time')} OFFSET 0) r
  WHERE m.device_id = $3 GROUP BY 1`;
