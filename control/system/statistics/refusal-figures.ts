import type { Pool } from 'pg';
import { deviceVisibleSql } from '../../actor.ts';
import { inRange, stepOf, type StatisticsScope } from './statistics-scope.ts';

export interface RefusedStep {
  readonly step: number;
  readonly code: string;
  readonly refused: number;
}

/** Everywhere all that was refused counts, whoever sent it; in zones, what the devices there sent. */
export async function countRefused(database: Pool, scope: StatisticsScope): Promise<readonly RefusedStep[]> {
  const { stepsS, toS, zones, device } = scope;
  const whose =
    zones === null && device === undefined
      ? `r.device_id = '' AND $3::text[] IS NULL AND $4::text IS NULL`
      : `r.device_id IN (SELECT d.id FROM devices d WHERE ($4::text IS NULL OR d.id = $4) AND ${deviceVisibleSql('$3')})`;
  const { rows } = await database.query<RefusedStep>(
    `SELECT ${stepOf('r.time')} AS step, r.code, sum(r.refused)::float8 AS refused FROM refused_quarters r
     WHERE ${inRange('r.time')} AND ${whose} GROUP BY 1, 2`,
    [stepsS, toS, zones, device ?? null],
  );
  return rows;
}

/** Of the devices that are known. */
export async function countRefusedByDevice(
  database: Pool,
  { stepsS, toS }: StatisticsScope,
): Promise<ReadonlyMap<string, number>> {
  const { rows } = await database.query<{ device: string; refused: number }>(
    `SELECT device_id AS device, sum(refused)::float8 AS refused FROM refused_quarters
     WHERE ${inRange('time')} AND device_id <> '' GROUP BY device_id`,
    [stepsS, toS],
  );
  return new Map(rows.map(({ device, refused }) => [device, refused]));
}
