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
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { pageOfRows, decodePageCursor } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import { intersectZones } from '../../zone-scope.ts';
import {
  toDeviceListItems,
  DEVICE_LIST_COLUMNS,
  DEVICE_SUMMARY_COLUMNS,
  toMapDevice,
  type DeviceListRow,
  type DeviceSummaryRow,
} from './device-summary.ts';
import type { SnapshotDevice, SnapshotStores } from './fleet-snapshots.ts';
import type { DeviceStores, FleetPresence } from './presence.ts';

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
  const { rows: series } = await queryPrepared<NamedSeries>(database, query, [ids]);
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
  const alerts = await queryPrepared<AlertRow>(database, ACTIVE_ALERTS, [ids, zones, severitySchema.options]);
  const alertByDevice = new Map(alerts.rows.map(({ device, ...alert }) => [device, alert]));
  return devices.map((device) => {
    const latest = latestByDevice.get(device.id);
    return {
      latest,
      alert: alertByDevice.get(device.id),
      ...withFirstContact(device, latest === undefined ? [] : [latest.at]),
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

/** Offline and late devices come first. A state's index is part of the cursor. */
const STATES_BY_RANK = ['silent', 'late', 'online', 'disabled'] as const satisfies readonly DeviceState[];

const cursorSchema = z.tuple([z.number(), z.string(), z.string()]);

/** The order of `COLLATE "C"`, which differs from JavaScript's for some characters. */
const compareBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** Searches devices. The snapshot selects a page, whose rows are then read and checked against the actor's zones again. */
export async function searchDevices(
  { database, redis, contacts, snapshots }: SnapshotStores,
  actor: Actor,
  query: DeviceSearchQuery,
): Promise<Outcome<DeviceListResponse>> {
  const { limit, after, zone, state, maintenance } = query;
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const scope = intersectZones(actor.zones, zone === undefined ? null : [zone]);
  const [devices, fleet] = await Promise.all([snapshots.read(scope), contacts.read()]);
  const byState: Record<DeviceState, SnapshotDevice[]> = { silent: [], late: [], online: [], disabled: [] };
  const matching = devices.filter(createMatcher(query, fleet));
  for (const device of matching) byState[fleet.stateOf(device)].push(device);

  const [afterRank = -1, afterSorted = '', afterId = ''] = cursor.value ?? [];
  const found = STATES_BY_RANK.flatMap((each, rank) =>
    (rank < afterRank || (state ?? each) !== each ? [] : byState[each])
      .filter(({ in_maintenance: is }) => is === (maintenance ?? is))
      .filter(
        ({ sorted, id }) => rank > afterRank || (compareBytes(sorted, afterSorted) || compareBytes(id, afterId)) > 0,
      )
      .slice(0, limit + 1)
      .map(({ sorted, id }) => [rank, sorted, id] as const),
  );
  const page = pageOfRows(found, limit, { map: ([, , id]) => id, sortKey: (key) => key });
  const { rows } = await queryPrepared<DeviceListRow>(database, SELECT_PAGE, [actor.zones, page.items]);
  const { online, late, silent, disabled } = byState;
  const inMaintenance = countInMaintenance(matching);
  return successResult({
    items: await loadDeviceOverviews(database, actor, await toDeviceListItems(redis, fleet, rows)),
    next: page.next,
    counts: { online: online.length, late: late.length, silent: silent.length, disabled: disabled.length },
    ...(inMaintenance > 0 && { in_maintenance: inMaintenance, silent_in_maintenance: countInMaintenance(silent) }),
  });
}

const SELECT_PAGE = `
  SELECT ${DEVICE_LIST_COLUMNS} FROM unnest($2::text[]) WITH ORDINALITY AS page (id, place)
  JOIN devices d ON d.id = page.id LEFT JOIN device_clocks c ON c.device_id = d.id
  WHERE ${deviceVisibleSql('$1')} ORDER BY page.place`;

const countInMaintenance = (devices: readonly SnapshotDevice[]): number =>
  devices.filter((device) => device.in_maintenance).length;

/** The filters that also apply to the counts. */
function createMatcher({ tag, text, silent_since: since, retired = false }: DeviceSearchQuery, fleet: FleetPresence) {
  const wanted = text?.toLowerCase();
  const sinceUs = since === undefined ? undefined : Date.parse(since) * 1000;
  return (device: SnapshotDevice): boolean =>
    device.retired === retired &&
    (tag === undefined || device.tags.includes(tag)) &&
    (wanted === undefined || device.sorted.includes(wanted) || device.terms.some((term) => term.includes(wanted))) &&
    (sinceUs === undefined || (fleet.find(device.id)?.atUs ?? -Infinity) < sinceUs);
}

/** Lists non-retired devices by id, with only the fields that the map needs. */
export async function listMapDevices(
  { database, contacts }: DeviceStores,
  actor: Actor,
  { limit, after }: { readonly limit: number; readonly after?: string | undefined },
): Promise<Outcome<PageOf<MapDevice>>> {
  const cursor = decodePageCursor(z.tuple([z.string()]), after);
  if (!cursor.ok) return cursor;
  const { rows } = await queryPrepared<DeviceSummaryRow>(
    database,
    `SELECT ${DEVICE_SUMMARY_COLUMNS} FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id
     WHERE ${deviceVisibleSql('$1')} AND d.retired_at IS NULL AND ($2::text IS NULL OR d.id > $2) ORDER BY d.id LIMIT $3`,
    [actor.zones, cursor.value?.[0] ?? null, limit + 1],
  );
  const fleet = await contacts.read();
  return successResult(pageOfRows(rows, limit, { map: (row) => toMapDevice(row, fleet), sortKey: ({ id }) => [id] }));
}
