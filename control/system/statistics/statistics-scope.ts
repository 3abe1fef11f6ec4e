import type { Pool } from 'pg';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import type { Outcome } from '../../outcome.ts';
import { zoneNotFound } from '../../fleet/zones/visible-zones.ts';

export interface StatisticsScope {
  readonly device: string | undefined;
  /** Null for all devices, including those outside all zones. */
  readonly zones: readonly string[] | null;
  /** Start of each time bucket in Unix seconds; the last one ends at `toS`. */
  readonly stepsS: readonly number[];
  readonly toS: number;
  readonly group?: 'incident' | undefined;
}

/** Narrows the actor's zones by the requested filter. Fails if the zone or device is hidden from the actor. */
export async function resolveStatisticsScope(
  database: Pool,
  actor: Actor,
  { zone, device, group }: Partial<Pick<StatisticsScope, 'device' | 'group'>> & { readonly zone?: string | undefined },
): Promise<Outcome<Pick<StatisticsScope, 'device' | 'zones' | 'group'>>> {
  if (zone !== undefined) {
    const sql = 'SELECT FROM zones WHERE id = $1 AND ($2::text[] IS NULL OR id = ANY($2))';
    if ((await database.query(sql, [zone, actor.zones])).rowCount === 0) return zoneNotFound(zone);
  }
  const zones = zone === undefined ? actor.zones : [zone];
  if (device !== undefined) {
    const { rowCount } = await database.query(`SELECT FROM devices d WHERE d.id = $1 AND ${deviceVisibleSql('$2')}`, [
      device,
      zones,
    ]);
    if (rowCount === 0) return deviceNotFound(device);
  }
  return successResult({ device, zones, group });
}

/** SQL expression for the 1-based bucket number of a time; $1 is `stepsS`. */
export const bucketNumberSql = (time: string): string => `width_bucket(date_part('epoch', ${time}), $1::float8[])`;

/** SQL condition: the time is within the range; $2 is `toS`. */
export const inTimeRangeSql = (time: string): string =>
  `${time} >= to_timestamp(($1::float8[])[1]) AND ${time} < to_timestamp($2::float8)`;
