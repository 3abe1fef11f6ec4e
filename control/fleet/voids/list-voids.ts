import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import type { Period } from '../../../core/records/voids.ts';
import { successResult } from '../../../core/result.ts';
import {
  unixMicrosecondsSql,
  type Queryable,
  type SeriesKey,
} from '../../../platform/postgres/readings/series-query.ts';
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

const PERIODS = `
  SELECT device_id AS device, metric_id AS "metricId", ${unixMicrosecondsSql('from_at')} AS "fromUs",
    ${unixMicrosecondsSql('to_at')} AS "toUs"
  FROM reading_voids WHERE device_id = ANY($1) ORDER BY from_at`;

type SeriesId = Pick<SeriesKey, 'device' | 'metricId'>;

const keyOf = ({ device, metricId }: SeriesId): string => `${metricId} ${device}`;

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

/** Adds `voids` to the series that have any, so that reading them leaves the deleted readings out. */
export async function withVoids<Series extends SeriesId>(
  database: Queryable,
  series: readonly Series[],
): Promise<(Series & Pick<SeriesKey, 'voids'>)[]> {
  if (series.length === 0) return [];
  const { rows } = await database.query<SeriesId & Period>(PERIODS, [[...new Set(series.map(({ device }) => device))]]);
  if (rows.length === 0) return [...series];
  const bySeries = new Map(rows.map((row): [string, Period[]] => [keyOf(row), []]));
  for (const row of rows) bySeries.get(keyOf(row))?.push({ fromUs: row.fromUs, toUs: row.toUs });
  return series.map((each) => {
    const voids = bySeries.get(keyOf(each));
    return voids === undefined ? each : { ...each, voids };
  });
}
