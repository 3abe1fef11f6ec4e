import type { Pool } from 'pg';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { StoredAlert } from './stored-alert.ts';
import { deviceInZoneSql } from '../../fleet/zones/device-in-zone.ts';

/**
 * Whether a quorum alert has a triggered station or its epicentre outside the actor's zones. Zones may overlap (a town
 * in a region), so positions decide, not zone ids.
 */
export async function spansOtherZones(database: Pool, { zones }: Actor, alert: StoredAlert): Promise<boolean> {
  if (zones === null || alert.rule_kind !== 'quorum') return false;
  const { readings, origin } = alert.evidence;
  const { rows } = await database.query<{ spans: boolean }>(
    `SELECT EXISTS (SELECT FROM devices d WHERE d.id = ANY($3) AND NOT ${deviceVisibleSql('$1')})
       -- Evidence lists only the first votes; the alert's zones cover all of them.
       OR EXISTS (SELECT FROM zones z WHERE z.id = ANY(a.zones) AND z.id <> ALL($1)
         AND NOT EXISTS (SELECT FROM devices d WHERE d.id = ANY($3) AND ${deviceInZoneSql()}))
       OR (SELECT coalesce(bool_and(z.id <> ALL($1)), false) FROM zones z
         WHERE ST_Covers(z.area, coalesce(ST_SetSRID(ST_MakePoint($4, $5), 4326), a.position::geometry))) AS spans
     FROM alerts a WHERE a.id = $2`,
    [zones, alert.id, readings.map(({ device }) => device), origin?.lon ?? null, origin?.lat ?? null],
  );
  return rows[0]?.spans ?? true;
}
