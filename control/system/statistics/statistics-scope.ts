import type { Pool } from 'pg';
import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import type { Outcome } from '../../outcome.ts';
import { zoneNotFound } from '../../fleet/zones/visible-zones.ts';

/** What figures are about: one device, or all devices in zones. */
export interface StatisticsScope {
  readonly device: string | undefined;
  /** Null for everywhere, those that are in no zone among them. */
  readonly zones: readonly string[] | null;
  /** When each step begins, Unix seconds; the last one ends at `toS`. */
  readonly stepsS: readonly number[];
  readonly toS: number;
}

/** The zones that remain of those of an actor; a refusal for what the actor does not see. */
export async function findScope(
  database: Pool,
  actor: Actor,
  { zone, device }: { readonly zone?: string | undefined; readonly device?: string | undefined },
): Promise<Outcome<Pick<StatisticsScope, 'device' | 'zones'>>> {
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
  return accept({ device, zones });
}

/** SQL of the number of the step, from 1 on, in which a time is; $1 are `stepsS`. */
export const stepOf = (time: string): string => `width_bucket(date_part('epoch', ${time}), $1::float8[])`;

/** SQL that holds for times in the range; $2 is `toS`. */
export const inRange = (time: string): string =>
  `${time} >= to_timestamp(($1::float8[])[1]) AND ${time} < to_timestamp($2::float8)`;
