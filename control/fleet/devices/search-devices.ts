import type { Pool } from 'pg';
import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { DeviceState, DeviceListResponse, MapDevice, DeviceOverview } from '../../../contracts/api/devices.ts';
import type { FirmwareFilter } from '../../../contracts/api/reported-status.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { successResult } from '../../../core/result.ts';
import { foldText } from '../../../core/text/fold-text.ts';
import { withFirstContact } from './first-contact.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { intersectZones } from '../../zone-scope.ts';
import {
  toDeviceListItems,
  DEVICE_ZONES_COLUMN,
  toMapDevice,
  type DeviceListRow,
  type DeviceSummaryRow,
} from './device-summary.ts';
import type { SnapshotDevice, SnapshotStores } from './fleet-snapshots.ts';
import type { FleetPresence } from './presence.ts';
import { listFirmwareInUse, matchesFirmware, readFleetStatuses } from './reported-status.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { LABEL_SQL } from '../metrics/metric-labels.ts';
import { displayFieldsOf, WAS_DELETED_SQL, type MetricSettings } from '../metrics/metric-settings.ts';
import { UNIT_CHOICE_COLUMNS } from '../metrics/value-units.ts';

type LabelledSeries = NamedSeries & Omit<MetricSettings, 'mergedInto' | 'mergedAtUs'>;

const LABELLED_SERIES_COLUMNS = `device_id AS device, metric_id AS "metricId", name, unit, ${LABEL_SQL} AS label, hidden AS "isHidden", ${UNIT_CHOICE_COLUMNS}`;

interface PageRow extends Pick<DeviceListRow, 'id' | 'zones' | 'site_id'> {
  readonly series: LabelledSeries | null;
  readonly alert: NonNullable<DeviceOverview['alert']> | null;
}

/**
 * The zones, first metric and most severe active alert of the devices in $2 that the actor ($1) may see. Numeric metrics
 * come first; a device that has none, such as a door, shows its first other one. Hidden, merged and deleted ones come last.
 */
const SELECT_PAGE = `
  SELECT d.id, ${DEVICE_ZONES_COLUMN}, alert,
    (SELECT to_json(first) FROM (SELECT ${LABELLED_SERIES_COLUMNS} FROM metrics m
     WHERE device_id = d.id ORDER BY hidden OR merged_into IS NOT NULL OR ${WAS_DELETED_SQL}, is_number IS false, metric_id LIMIT 1) first) AS series
  FROM unnest($2::text[]) AS page (id) JOIN devices d USING (id) LEFT JOIN (
    SELECT DISTINCT ON (a.subject) a.subject,
      json_build_object('id', a.id, 'headline', a.headline, 'severity', a.severity, 'status', a.status) AS alert
    FROM alerts a WHERE a.state = 'active' AND a.subject = ANY($2) AND ${alertVisibleSql('$1')}
    ORDER BY a.subject, a.status <> 'Actual', array_position($3::text[], a.severity), a.raised_at DESC) active ON subject = d.id
  WHERE ${deviceVisibleSql('$1')}`;

const NUMERIC_METRICS = `
  SELECT ${LABELLED_SERIES_COLUMNS} FROM metrics m
  WHERE device_id = ANY($1) AND is_number IS NOT false AND NOT hidden AND merged_into IS NULL ORDER BY device_id, metric_id`;

/** A metric whose last reading is this much older than the device's last message may no longer be sent. */
const STALE_AFTER_MS = 30_000;

type LatestReading = NonNullable<DeviceOverview['latest']>;

/** The newest reading of each device among the series; on a tie, that of the first metric. */
async function loadLatest(
  database: Pool,
  series: readonly LabelledSeries[],
  corrected: boolean,
): Promise<Map<string, LatestReading>> {
  const latest = new Map<string, LatestReading>();
  const view = corrected ? 'corrected' : 'kept';
  const newest = await readLatestReadings(database, await loadSeriesAs(database, series, view));
  for (const [index, each] of series.entries()) {
    const { device } = each;
    const named = { metric: each.name, ...displayFieldsOf(each), unit: each.unit };
    const { value, timeUs = 0 } = newest[index] ?? {};
    const at = new Date(Math.floor(timeUs / 1000)).toISOString();
    if (at <= (latest.get(device)?.at ?? '')) continue;
    if (typeof value === 'number') latest.set(device, { ...named, value, at });
    if (typeof value === 'boolean') latest.set(device, { ...named, value: Number(value), at, boolean: true });
  }
  return latest;
}

/** Adds what a snapshot lacks, such as the latest reading, and checks the devices against the actor's zones again. */
async function loadDeviceOverviews(
  { database, redis }: Stores,
  { zones }: Actor,
  fleet: FleetPresence,
  page: readonly DeviceSummaryRow[],
  corrected = false,
): Promise<DeviceOverview[]> {
  const values = [zones, page.map(({ id }) => id), severitySchema.options];
  const { rows } = await queryPrepared<PageRow>(database, SELECT_PAGE, values);
  const rowById = new Map(rows.map((row) => [row.id, row]));
  const visible = page.filter(({ id }) => rowById.has(id));
  const [devices, first] = await Promise.all([
    toDeviceListItems(
      redis,
      fleet,
      visible.map((device) => {
        const { zones: own = [], site_id: siteId = null } = rowById.get(device.id) ?? {};
        return { zones: own, site_id: siteId, ...device };
      }),
    ),
    loadLatest(
      database,
      rows.flatMap(({ series }) => series ?? []),
      corrected,
    ),
  ]);
  const stale = devices.flatMap(({ id, heard_at: seenAt }) =>
    Date.parse(seenAt ?? '') - Date.parse(first.get(id)?.at ?? '') > STALE_AFTER_MS ? [id] : [],
  );
  const others =
    stale.length === 0 ? [] : (await queryPrepared<LabelledSeries>(database, NUMERIC_METRICS, [stale])).rows;
  const latestByDevice = new Map([...first, ...(await loadLatest(database, others, corrected))]);
  return devices.map((device) => {
    const latest = latestByDevice.get(device.id);
    const alert = rowById.get(device.id)?.alert ?? undefined;
    return { latest, alert, ...withFirstContact(device, latest === undefined ? [] : [latest.at]) };
  });
}

export interface DeviceSearchQuery extends PageQuery, FirmwareFilter {
  readonly zone?: string | undefined;
  readonly tag?: string | undefined;
  readonly text?: string | undefined;
  readonly state?: DeviceState | undefined;
  readonly silent_since?: string | undefined;
  readonly retired?: boolean | undefined;
  readonly maintenance?: boolean | undefined;
  readonly corrected?: boolean | undefined;
}

/** Offline and late devices come first. A state's index is part of the cursor. */
const STATES_BY_RANK = ['silent', 'late', 'online', 'disabled'] as const satisfies readonly DeviceState[];

const cursorSchema = z.tuple([z.number(), z.string(), z.string()]);

/** The order of `COLLATE "C"`, which differs from JavaScript's for some characters. */
const compareBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** Searches devices, which are sorted by state and name. */
export async function searchDevices(
  stores: SnapshotStores,
  actor: Actor,
  query: DeviceSearchQuery,
): Promise<Outcome<DeviceListResponse>> {
  const { limit, after, zone, state, maintenance } = query;
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const scope = intersectZones(actor.zones, zone === undefined ? null : [zone]);
  const [{ byName, withClocks }, fleet, statuses] = await Promise.all([
    stores.snapshots.read(scope),
    stores.contacts.read(),
    readFleetStatuses(stores.redis),
  ]);
  const byState: Record<DeviceState, SnapshotDevice[]> = { silent: [], late: [], online: [], disabled: [] };
  const candidates = byName.filter(createMatcher(query, fleet));
  const matching = candidates.filter(({ id }) => matchesFirmware(statuses.get(id), query));
  const inUse = listFirmwareInUse(candidates, statuses);
  for (const device of matching) byState[fleet.stateOf(device)].push(device);

  const [afterRank = -1, afterSorted = '', afterId = ''] = cursor.value ?? [];
  const found = STATES_BY_RANK.flatMap((each, rank) =>
    (rank < afterRank || (state ?? each) !== each ? [] : byState[each])
      .filter((device) => maintenance === undefined || maintenance === (device.maintenance !== null))
      .filter(
        ({ sorted, id }) => rank > afterRank || (compareBytes(sorted, afterSorted) || compareBytes(id, afterId)) > 0,
      )
      .slice(0, limit + 1)
      .map((device) => ({ rank, device })),
  );
  const page = pageOfRows(found, limit, {
    map: ({ device }) => device,
    sortKey: ({ rank, device }) => [rank, device.sorted, device.id],
  });
  const { online, late, silent, disabled } = byState;
  const inMaintenance = countInMaintenance(matching);
  return successResult({
    items: await loadDeviceOverviews(stores, actor, fleet, await withClocks(page.items), query.corrected),
    next: page.next,
    counts: { online: online.length, late: late.length, silent: silent.length, disabled: disabled.length },
    ...(inMaintenance > 0 && { in_maintenance: inMaintenance, silent_in_maintenance: countInMaintenance(silent) }),
    ...(inUse.length > 0 && { firmware_in_use: inUse }),
  });
}

const countInMaintenance = (devices: readonly SnapshotDevice[]): number =>
  devices.filter(({ maintenance }) => maintenance !== null).length;

/** The filters that also apply to the counts. */
function createMatcher({ tag, text, silent_since: since, retired = false }: DeviceSearchQuery, fleet: FleetPresence) {
  const wanted = text === undefined ? undefined : foldText(text);
  const matches = (term: string): boolean => wanted === undefined || foldText(term).includes(wanted);
  const sinceUs = since === undefined ? undefined : Date.parse(since) * 1000;
  return (device: SnapshotDevice): boolean =>
    device.retired === retired &&
    (tag === undefined || device.tags.includes(tag)) &&
    (matches(device.sorted) || device.terms.some(matches)) &&
    (sinceUs === undefined || (fleet.find(device.id)?.atUs ?? -Infinity) < sinceUs);
}

/** Lists non-retired devices by id, with only the fields that the map needs. */
export async function listMapDevices(
  { database, contacts, snapshots }: SnapshotStores,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<MapDevice>>> {
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const [{ byId, withClocks }, fleet] = await Promise.all([snapshots.read(actor.zones), contacts.read()]);
  const start = cursor.value === undefined ? 0 : await countUpTo(database, byId, cursor.value[0]);
  const rows = await withClocks(byId.slice(start, start + limit + 1));
  return successResult(pageOfRows(rows, limit, { map: (row) => toMapDevice(row, fleet), sortKey: ({ id }) => [id] }));
}

/** If the device has gone since the previous page, only the database's collation can place its id. */
async function countUpTo(database: Pool, byId: readonly SnapshotDevice[], lastId: string): Promise<number> {
  const ids = byId.map(({ id }) => id);
  if (ids.includes(lastId)) return ids.indexOf(lastId) + 1;
  return (await database.query('SELECT FROM unnest($1::text[]) id WHERE id <= $2', [ids, lastId])).rows.length;
}
