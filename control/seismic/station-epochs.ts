import type { Pool } from 'pg';
import type { StationPosition } from '../../core/seismic-formats/channel.ts';
import { deviceVisibleSql, type Actor } from '../actor.ts';

export const wholeMsSql = (time: string): string => `floor(extract(epoch FROM ${time}) * 1000)::float8`;

/** A period in which a device's position and status stayed the same. It starts where the previous one ends. */
export interface StationPeriod {
  readonly device: string;
  readonly untilMs: number | null;
  readonly position: StationPosition | null;
  readonly isTest: boolean;
  /** Whether the position is in the actor's zones. */
  readonly isVisible: boolean;
}

/** Oldest first. The last period of a device ends with its retirement. */
export async function loadStationPeriods(
  database: Pool,
  actor: Pick<Actor, 'zones'>,
  devices: readonly string[],
): Promise<StationPeriod[]> {
  const { rows } = await database.query<StationPeriod>(
    `SELECT d.id AS device, ${wholeMsSql('e.until')} AS "untilMs", ${deviceVisibleSql('$1', 'p')} AS "isVisible",
       d.id IN (TABLE demo_devices) OR NOT coalesce(
         (SELECT was_actual FROM former_statuses s WHERE s.device_id = d.id AND s.until >= e.until ORDER BY s.until LIMIT 1),
         d.status = 'Actual') AS "isTest",
       CASE WHEN p.position IS NOT NULL THEN json_build_object(
         'lat', ST_Y(p.position::geometry), 'lon', ST_X(p.position::geometry), 'altitudeM', p.altitude_m) END AS position
     FROM devices d,
       LATERAL (SELECT until FROM former_positions WHERE device_id = d.id
                UNION SELECT until FROM former_statuses WHERE device_id = d.id
                UNION SELECT d.retired_at) e,
       LATERAL (SELECT until, position, altitude_m, NULL AS site FROM former_positions f
                WHERE f.device_id = d.id AND f.until >= e.until
                UNION ALL SELECT NULL, d.position, d.altitude_m, d.site ORDER BY until LIMIT 1) p
     WHERE d.id = ANY($2) AND (e.until > d.retired_at) IS NOT true ORDER BY e.until`,
    [actor.zones, devices],
  );
  return rows;
}
