import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import type { Period } from '../../../core/records/voids.ts';
import { successResult } from '../../../core/result.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { authorNameSql } from '../../identity/tokens/token-names.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { isoTimeSql } from '../devices/maintenance-periods.ts';
import { deviceNotFound } from '../devices/stored-device.ts';

const VOIDS = `
  SELECT v.id::float8, v.device_id AS device, m.name AS metric, m.unit, ${isoTimeSql('v.from_at')} AS from,
    ${isoTimeSql('v.to_at')} AS to, v.reason, v.recorded_by AS by,
    ${authorNameSql('v.recorded_by')} AS name,
    ${isoTimeSql('v.recorded_at')} AS recorded_at
  FROM reading_voids v JOIN metrics m USING (device_id, metric_id) WHERE v.device_id = ANY($1) ORDER BY v.id DESC`;

/** The end of the void `v` for rules and current values: a deletion hides no reading that is taken after it. */
export const VOID_CUTOFF_SQL = 'greatest(v.from_at, least(v.to_at, v.recorded_at))';

/** The `VoidedRange`s of the device `d`; null if it has none. */
export const VOIDED_RANGES_SQL = `(SELECT jsonb_agg(jsonb_build_object('metric', m.name,
    'from_ms', extract(epoch FROM greatest(v.from_at, 'epoch')) * 1000,
    'to_ms', extract(epoch FROM ${VOID_CUTOFF_SQL}) * 1000) ORDER BY v.id)
  FROM reading_voids v JOIN metrics m USING (device_id, metric_id) WHERE v.device_id = d.id)`;

export const periodOfVoid = ({ from, to }: Pick<ReadingVoid, 'from' | 'to'>): Period => ({
  fromUs: from === null ? -Infinity : Date.parse(from) * 1000,
  toUs: Date.parse(to) * 1000,
});

export const boundsOfPeriod = ({ fromUs, toUs }: Period): Pick<ReadingVoid, 'from' | 'to'> => ({
  from: fromUs === -Infinity ? null : new Date(fromUs / 1000).toISOString(),
  to: new Date(toUs / 1000).toISOString(),
});

/** Lists all voids of the devices, newest first. The caller checks that the actor may see the devices. */
export async function listVoids(database: Queryable, devices: readonly string[]): Promise<ReadingVoid[]> {
  return (await database.query<ReadingVoid>(VOIDS, [devices])).rows;
}

export async function listDeviceVoids(
  { database }: DatabaseStore,
  { zones }: Actor,
  id: string,
): Promise<Outcome<{ readonly items: readonly ReadingVoid[] }>> {
  const seen = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [id, zones]);
  return seen.rows.length === 0 ? deviceNotFound(id) : successResult({ items: await listVoids(database, [id]) });
}
