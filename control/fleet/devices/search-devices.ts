import type { Pool } from 'pg';
import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type {
  DeviceState,
  DeviceListResponse,
  MapDevice,
  DeviceOverview,
  DeviceListItem,
} from '../../../contracts/api/devices.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { successResult } from '../../../core/result.ts';
import { withFirstContact } from './first-contact.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { pageOfRows, decodePageCursor } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import {
  toDeviceListItems,
  DEVICE_LIST_COLUMNS,
  DEVICE_SUMMARY_COLUMNS,
  toMapDevice,
  type DeviceListRow,
  type DeviceSummaryRow,
} from './device-summary.ts';
import { IN_MAINTENANCE_SQL } from './maintenance-periods.ts';
import { DEVICE_STATES_BY_RANK, deviceStateRankSql, type DeviceStores } from './presence.ts';

type AlertRow = NonNullable<DeviceOverview['alert']> & { readonly device: string };

/** Numeric metrics come first; a device that has none, such as a door, shows its first other one. */
const FIRST_METRICS = `
  SELECT DISTINCT ON (device_id) device_id AS device, metric_id AS "metricId", name, unit FROM metrics
  WHERE device_id = ANY($1) ORDER BY device_id, is_number IS false, metric_id`;

const NUMERIC_METRICS = `
  SELECT device_id AS device, metric_id AS "metricId", name, unit FROM metrics
  WHERE device_id = ANY($1) AND is_number IS NOT false ORDER BY device_id, metric_id`;

/** A metric whose last reading is this much older than the device's last message may no longer be sent. */
const STALE_AFTER_MS = 30_000;

type LatestReading = NonNullable<DeviceOverview['latest']>;

/** The newest reading of each device among the metrics that the query selects; on a tie, that of the first metric. */
async function loadLatest(database: Pool, query: string, ids: readonly string[]): Promise<Map<string, LatestReading>> {
  const latest = new Map<string, LatestReading>();
  if (ids.length === 0) return latest;
  const { rows: series } = await database.query<NamedSeries>(query, [ids]);
  const newest = await readLatestReadings(database, series);
  for (const [index, { device, name: metric, unit }] of series.entries()) {
    const { value, timeUs = 0 } = newest[index] ?? {};
    const at = new Date(Math.floor(timeUs / 1000)).toISOString();
    if (at <= (latest.get(device)?.at ?? '')) continue;
    if (typeof value === 'number') latest.set(device, { metric, unit, value, at });
    if (typeof value === 'boolean') latest.set(device, { metric, unit, value: Number(value), at, boolean: true });
  }
  return latest;
}

const ACTIVE_ALERTS = `
  SELECT DISTINCT ON (a.subject) a.subject AS device, a.id, a.headline, a.severity, a.status FROM alerts a
  WHERE a.state = 'active' AND a.subject = ANY($1) AND ${alertVisibleSql('$2')}
  ORDER BY a.subject, a.status <> 'Actual', array_position($3::text[], a.severity), a.raised_at DESC`;

/** Adds the latest reading and the most severe active alert to devices that the actor is allowed to see. */
async function loadDeviceOverviews(
  database: Pool,
  { zones }: Actor,
  devices: readonly DeviceListItem[],
): Promise<DeviceOverview[]> {
  const ids = devices.map(({ id }) => id);
  const first = await loadLatest(database, FIRST_METRICS, ids);
  const stale = devices.flatMap(({ id, heard_at: seenAt }) =>
    Date.parse(seenAt ?? '') - Date.parse(first.get(id)?.at ?? '') > STALE_AFTER_MS ? [id] : [],
  );
  const latestByDevice = new Map([...first, ...(await loadLatest(database, NUMERIC_METRICS, stale))]);
  const alerts = await database.query<AlertRow>(ACTIVE_ALERTS, [ids, zones, severitySchema.options]);
  const alertByDevice = new Map(alerts.rows.map(({ device, ...alert }) => [device, alert]));
  return devices.map((device) => {
    const latest = latestByDevice.get(device.id);
    return {
      ...withFirstContact(device, latest === undefined ? [] : [latest.at]),
      latest,
      alert: alertByDevice.get(device.id),
    };
  });
}

export interface DeviceSearchQuery {
  readonly limit: number;
  readonly after?: string | undefined;
  readonly zone?: string | undefined;
  readonly tag?: string | undefined;
  readonly text?: string | undefined;
  readonly state?: DeviceState | undefined;
  readonly silent_since?: string | undefined;
  readonly retired?: boolean | undefined;
  readonly maintenance?: boolean | undefined;
}

interface FoundRow extends DeviceListRow {
  readonly rank: number;
  readonly sorted: string;
}

type CountedRow = (FoundRow | { readonly id: null }) & {
  readonly counts: Readonly<Record<string, number>> | null;
  readonly in_maintenance: number;
  readonly silent_in_maintenance: number;
};

const cursorSchema = z.tuple([z.number(), z.string(), z.string()]);

/** Searches devices. Offline and late devices are sorted first. */
export async function searchDevices(
  { database, redis, contacts }: DeviceStores,
  actor: Actor,
  { limit, after, zone, tag, text, state, silent_since: silentSince, retired = false, maintenance }: DeviceSearchQuery,
): Promise<Outcome<DeviceListResponse>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const fleet = await contacts.read();
  const [rank, sorted, id] = cursor.value ?? [null, null, null];
  const { rows } = await database.query<CountedRow>(
    `WITH chosen AS MATERIALIZED (
       SELECT d.id, ${deviceStateRankSql('$2', '$3')} AS rank, lower(coalesce(d.name, d.id)) COLLATE "C" AS sorted, d.id COLLATE "C" AS key,
              ${IN_MAINTENANCE_SQL} AS in_maintenance
       FROM devices d
       WHERE ${deviceVisibleSql('$1')} AND (d.retired_at IS NOT NULL) = $4
         AND ($5::text IS NULL OR EXISTS (
           SELECT 1 FROM zones z WHERE z.id = $5 AND ST_Covers(z.area, d.position::geometry) AND ($1::text[] IS NULL OR z.id = ANY($1))))
         AND ($6::text IS NULL OR $6 = ANY(d.tags))
         AND ($7::text IS NULL OR strpos(lower(d.id), $7) > 0 OR strpos(lower(d.name), $7) > 0
              OR EXISTS (SELECT 1 FROM unnest(d.tags) t WHERE strpos(lower(t), $7) > 0))
         AND ($8::text[] IS NULL OR d.id <> ALL($8))),
     page AS (
       SELECT * FROM chosen
       WHERE ($9::integer IS NULL OR rank = $9) AND ($10::integer IS NULL OR (rank, sorted, key) > ($10, $11::text, $12::text))
         AND ($14::boolean IS NULL OR in_maintenance = $14)
       ORDER BY rank, sorted, key LIMIT $13)
     SELECT counts, (SELECT count(*)::int FROM chosen WHERE in_maintenance) AS in_maintenance,
       (SELECT count(*)::int FROM chosen WHERE in_maintenance AND rank = 0) AS silent_in_maintenance, found.*
     FROM (SELECT jsonb_object_agg(rank, devices) AS counts FROM (SELECT rank, count(*) AS devices FROM chosen GROUP BY rank) c) counted
     LEFT JOIN (
       SELECT ${DEVICE_LIST_COLUMNS}, page.rank, page.sorted, page.key
       FROM page JOIN devices d ON d.id = page.id LEFT JOIN device_clocks c ON c.device_id = d.id) found ON true
     ORDER BY found.rank, found.sorted, found.key`,
    [
      ...[actor.zones, fleet.online, fleet.late, retired, zone ?? null, tag ?? null, text?.toLowerCase() ?? null],
      silentSince === undefined ? null : fleet.seenSince(Date.parse(silentSince)),
      state === undefined ? null : DEVICE_STATES_BY_RANK.indexOf(state),
      ...[rank, sorted, id, limit + 1, maintenance ?? null],
    ],
  );
  const found = rows.filter((row): row is FoundRow & CountedRow => row.id !== null);
  const page = pageOfRows(found, limit, { map: (row) => row, sortKey: (row) => [row.rank, row.sorted, row.id] });
  const counts = rows[0]?.counts ?? {};
  const inMaintenance = rows[0]?.in_maintenance ?? 0;
  const count = (counted: DeviceState): number => counts[DEVICE_STATES_BY_RANK.indexOf(counted)] ?? 0;
  return successResult({
    items: await loadDeviceOverviews(database, actor, await toDeviceListItems(redis, fleet, page.items)),
    next: page.next,
    counts: { online: count('online'), late: count('late'), silent: count('silent'), disabled: count('disabled') },
    ...(inMaintenance > 0 && { in_maintenance: inMaintenance, silent_in_maintenance: rows[0]?.silent_in_maintenance }),
  });
}

/** Lists non-retired devices by id, with only the fields that the map needs. */
export async function listMapDevices(
  { database, contacts }: DeviceStores,
  actor: Actor,
  { limit, after }: { readonly limit: number; readonly after?: string | undefined },
): Promise<Outcome<PageOf<MapDevice>>> {
  const cursor = decodePageCursor(z.tuple([z.string()]), after);
  if (!cursor.ok) return cursor;
  const { rows } = await database.query<DeviceSummaryRow>(
    `SELECT ${DEVICE_SUMMARY_COLUMNS} FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id
     WHERE ${deviceVisibleSql('$1')} AND d.retired_at IS NULL AND ($2::text IS NULL OR d.id > $2) ORDER BY d.id LIMIT $3`,
    [actor.zones, cursor.value?.[0] ?? null, limit + 1],
  );
  const fleet = await contacts.read();
  return successResult(pageOfRows(rows, limit, { map: (row) => toMapDevice(row, fleet), sortKey: ({ id }) => [id] }));
}
