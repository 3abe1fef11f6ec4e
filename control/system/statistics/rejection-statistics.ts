import type { Pool } from 'pg';
import { deviceVisibleSql } from '../../actor.ts';
import { inTimeRangeSql, bucketNumberSql, type StatisticsScope } from './statistics-scope.ts';

export interface RejectionBucket {
  readonly step: number;
  readonly code: string;
  readonly refused: number;
}

/** Counts rejected messages by bucket and error code. Without a zone or device filter, unknown senders count too. */
export async function countRejections(database: Pool, scope: StatisticsScope): Promise<readonly RejectionBucket[]> {
  const { stepsS, toS, zones, device } = scope;
  const senderFilter =
    zones === null && device === undefined
      ? `r.device_id = '' AND $3::text[] IS NULL AND $4::text IS NULL`
      : `r.device_id IN (SELECT d.id FROM devices d WHERE ($4::text IS NULL OR d.id = $4) AND ${deviceVisibleSql('$3')})`;
  const { rows } = await database.query<RejectionBucket>(
    `SELECT ${bucketNumberSql('r.time')} AS step, r.code, sum(r.refused)::float8 AS refused FROM refused_quarters r
     WHERE ${inTimeRangeSql('r.time')} AND ${senderFilter} GROUP BY 1, 2`,
    [stepsS, toS, zones, device ?? null],
  );
  return rows;
}

export async function countRejectionsByDevice(
  database: Pool,
  { stepsS, toS }: StatisticsScope,
): Promise<ReadonlyMap<string, number>> {
  const { rows } = await database.query<{ device: string; refused: number }>(
    `SELECT device_id AS device, sum(refused)::float8 AS refused FROM refused_quarters
     WHERE ${inTimeRangeSql('time')} AND device_id <> '' GROUP BY device_id`,
    [stepsS, toS],
  );
  return new Map(rows.map(({ device, refused }) => [device, refused]));
}
