import type { DeviceListItem, MapDevice } from '../../../contracts/api/devices.ts';
import type { NamedRef, GeoJsonPoint } from '../../../contracts/api/common.ts';
import type { Maintenance } from '../../../contracts/api/maintenance.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRejections } from '../../../contracts/redis/rejection.ts';
import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { CURRENT_MAINTENANCE_SQL } from './maintenance-periods.ts';
import type { FleetPresence } from './presence.ts';
import { readReportedStatuses } from './reported-status.ts';
import { toApiSensorProblems, readSensorProblemsForDevices } from './sensor-health.ts';
import { deviceAtSiteSql, deviceInAreaSql } from '../zones/device-in-zone.ts';

export interface DeviceSummaryRow {
  readonly id: string;
  readonly name: string | null;
  readonly disabled: boolean;
  readonly lat: number | null;
  readonly lon: number | null;
  /** Last-seen time stored in PostgreSQL, in Unix milliseconds. */
  readonly heard_ms: number | null;
  readonly maintenance: Maintenance | null;
  readonly class: 'fixed' | 'mobile';
  readonly status: CapStatus;
  readonly site: string | null;
  readonly tags: readonly string[];
  readonly offset_ms: number | null;
}

/** Columns of a device summary: those of `devices d`, and those of `device_clocks c`. */
export const DEVICE_SUMMARY_COLUMNS = `d.id, d.name, d.disabled, ST_Y(d.position::geometry) AS lat, ST_X(d.position::geometry) AS lon,
  d.class, d.status, d.site, d.tags, ${CURRENT_MAINTENANCE_SQL} AS maintenance`;
export const DEVICE_CLOCK_COLUMNS = 'floor(extract(epoch FROM c.updated_at) * 1000)::float8 AS heard_ms, c.offset_ms';

export const toGeoJsonPoint = ({ lat, lon }: Pick<DeviceSummaryRow, 'lat' | 'lon'>): GeoJsonPoint | null =>
  lat === null || lon === null ? null : { type: 'Point', coordinates: [lon, lat] };

export function toMapDevice(row: DeviceSummaryRow, fleet: FleetPresence): MapDevice {
  const seenMs = lastSeenMs(row, fleet);
  return {
    id: row.id,
    name: row.name,
    state: fleet.stateOf(row),
    heard_at: seenMs === null ? null : new Date(seenMs).toISOString(),
    position: toGeoJsonPoint(row),
    ...(row.maintenance && { maintenance: row.maintenance }),
  };
}

function lastSeenMs({ id, heard_ms: storedMs }: DeviceSummaryRow, fleet: FleetPresence): number | null {
  const contact = fleet.find(id);
  return contact === undefined ? storedMs : Math.max(Math.floor(contact.atUs / 1000), storedMs ?? 0);
}

export interface DeviceListRow extends DeviceSummaryRow {
  /** Without its site. */
  readonly zones: readonly NamedRef[];
  readonly site_id: string | null;
}

/** The columns that a device list row adds to a summary. $1 is the actor's zones; other zones are omitted. */
export const DEVICE_ZONES_COLUMN = `
  (SELECT coalesce(json_agg(json_build_object('id', z.id, 'name', z.name) ORDER BY z.name, z.id), '[]')
   FROM zones z WHERE ${deviceInAreaSql('z', 'd')} AND ($1::text[] IS NULL OR z.id = ANY($1))) AS zones,
  (SELECT z.id FROM zones z WHERE ${deviceAtSiteSql()} AND ($1::text[] IS NULL OR z.id = ANY($1))) AS site_id`;

/**
 * Converts rows to API list items, adding sensor problems and the latest rejection if it is newer than the last
 * accepted message.
 */
export async function toDeviceListItems(
  redis: Redis,
  fleet: FleetPresence,
  rows: readonly DeviceListRow[],
): Promise<readonly DeviceListItem[]> {
  const ids = rows.map(({ id }) => id);
  const [rejections, statuses] = await Promise.all([
    ids.length === 0 ? [] : redis.hmget(redisKeys.rejections, ...ids),
    readReportedStatuses(redis, ids),
  ]);
  const problems = await readSensorProblemsForDevices(
    redis,
    rows.flatMap(({ id, disabled }) => (disabled ? [] : [id])),
  );
  return rows.map((row, index) => {
    const summary = toMapDevice(row, fleet);
    const contact = fleet.find(row.id);
    const [newest] = parseDeviceRejections(rejections[index] ?? null);
    const isRejected = newest !== undefined && newest.at_ms > (lastSeenMs(row, fleet) ?? 0);
    const isLate = summary.state === 'late' && contact !== undefined;
    const { problems: faults, ...battery } = toApiSensorProblems(problems.get(row.id) ?? []);
    return {
      class: row.class,
      status: row.status,
      zones: [...row.zones, ...(row.site_id === null ? [] : [{ id: row.site_id, name: row.site ?? '' }])],
      site: row.site,
      site_id: row.site_id,
      tags: [...row.tags],
      behind_ms: row.offset_ms,
      refused: isRejected ? newest.code : null,
      late_by_s: isLate ? (contact.atUs - contact.newestUs) / 1e6 : null,
      // V8 is many times slower to add properties after a leading spread.
      ...summary,
      ...(isRejected && { refused_detail: newest.detail }),
      ...(faults.length > 0 && { problems: faults }),
      ...battery,
      ...(statuses.has(row.id) && { reported_status: statuses.get(row.id) }),
    };
  });
}
