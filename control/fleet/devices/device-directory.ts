import type { Maintenance } from '../../../contracts/api/maintenance.ts';
import type { MetricMerge } from '../../../contracts/api/metrics.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { CURRENT_MAINTENANCE_SQL, isoTimeSql as iso } from './maintenance-periods.ts';
import { deviceNotFound } from './stored-device.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { displayFieldsOf, isUnlisted, listConfiguredSeries, mergeOf } from '../metrics/metric-settings.ts';
import { deviceAtSiteSql, deviceInAreaSql, deviceInZoneSql } from '../zones/device-in-zone.ts';

/** A device as the CLI prints it, so the field names are public. Times are ISO 8601. */
export interface DeviceListEntry {
  readonly device: string;
  /** Version to send with the next update (optimistic locking). */
  readonly version: number;
  readonly name: string | null;
  readonly class: string;
  readonly disabled: boolean;
  readonly retired_at: string | null;
  readonly status: string;
  readonly site: string | null;
  /** Null unless one of the actor's sites has that name. */
  readonly site_id: string | null;
  readonly owner: string | null;
  readonly lat: number | null;
  readonly lon: number | null;
  readonly alt_m: number | null;
  readonly zones: readonly string[];
  readonly tags: readonly string[];
  /** Receive time of the device's last stored message. */
  readonly heard_at: string | null;
  /** How far the device clock is behind the server; negative if ahead, null if unknown. */
  readonly clock_offset_ms: number | null;
}

interface KeyValidity {
  readonly id: string;
  readonly not_before: string | null;
  readonly not_after: string | null;
  readonly revoked_at: string | null;
  readonly created_at: string;
}

export interface DeviceRecord extends DeviceListEntry {
  /** Expected reporting interval; null if it is learned from the device's messages. */
  readonly report_interval_s: number | null;
  /** Omitted unless the device is in maintenance. */
  readonly maintenance?: Maintenance;
  /** SEED station code; never changes. */
  readonly station_code: string;
  /** The gateway that signs for the device, if any. */
  readonly gateway: string | null;
  readonly keys: readonly (KeyValidity & { readonly thumbprint: string })[];
  readonly api_keys: readonly KeyValidity[];
  readonly metrics: readonly {
    readonly metric: string;
    readonly label?: string;
    readonly hidden?: true;
    readonly display_unit?: string;
    readonly unit: string | null;
    /** Time of the metric's latest reading. */
    readonly time: string | null;
    readonly value: number | string | boolean | null;
  }[];
  /** Omitted if there are none. A merged metric is not in `metrics` until it is sent again. */
  readonly merges?: readonly MetricMerge[];
}

export interface DeviceFilter {
  readonly zone?: string | undefined;
  readonly tag?: string | undefined;
  readonly disabled?: boolean | undefined;
  /** List retired devices instead of active ones. */
  readonly retired?: boolean | undefined;
  /** Case-insensitive substring of the device id, name or site. */
  readonly text?: string | undefined;
  /** Only devices not seen since this time (Unix milliseconds). */
  readonly silentSinceMs?: number | undefined;
  /** Pagination cursor: only devices whose id sorts after this one. */
  readonly after?: string | undefined;
  readonly limit: number;
}

const DEVICE_TABLES = `devices d LEFT JOIN device_clocks c ON c.device_id = d.id
  LEFT JOIN zones site ON ${deviceAtSiteSql('site')} AND ($1::text[] IS NULL OR site.id = ANY($1))`;

/** Device columns. $1 is the actor's zones; other zones are omitted. `zonesOf` completes `zones`. */
const DEVICE = `
  d.id AS device, d.version, d.name, d.class, d.disabled, ${iso('d.retired_at')} AS retired_at, d.status, d.site, d.owner, d.altitude_m AS alt_m, d.tags,
  ST_Y(d.position::geometry) AS lat, ST_X(d.position::geometry) AS lon,
  ARRAY(SELECT z.id FROM zones z WHERE ${deviceInAreaSql()} AND ($1::text[] IS NULL OR z.id = ANY($1))) AS zones,
  site.id AS site_id,
  ${iso('c.updated_at')} AS heard_at, c.offset_ms AS clock_offset_ms`;

/** Adds the site to a row's zones, and sorts them. PostgreSQL is slower to do this for each device. */
const zonesOf = ({ zones, site_id: site }: DeviceListEntry): readonly string[] =>
  (site === null ? zones : [...zones, site]).toSorted();

/** Lists matching devices by id. `total` counts all visible non-retired devices, regardless of the filter. */
export async function listDevices(
  { database }: DatabaseStore,
  actor: Actor,
  filter: DeviceFilter,
): Promise<{ readonly total: number; readonly devices: readonly DeviceListEntry[] }> {
  const { zone, tag, text, disabled, retired = false, silentSinceMs, after, limit } = filter;
  const { rows: devices } = await database.query<DeviceListEntry>(
    `SELECT ${DEVICE} FROM ${DEVICE_TABLES}
     WHERE ${deviceVisibleSql('$1')}
       AND ($2::text IS NULL OR EXISTS (SELECT 1 FROM zones z WHERE z.id = $2 AND ${deviceInZoneSql()}))
       AND ($3::text IS NULL OR $3 = ANY(d.tags)) AND ($4::boolean IS NULL OR d.disabled = $4)
       AND ($5::text IS NULL OR d.id > $5) AND (d.retired_at IS NOT NULL) = $6
       AND ($7::text IS NULL OR strpos(lower(d.id), lower($7)) > 0 OR strpos(lower(d.name), lower($7)) > 0
            OR strpos(lower(d.site), lower($7)) > 0)
       AND ($8::float8 IS NULL OR c.updated_at IS NULL OR c.updated_at < to_timestamp($8 / 1000))
     ORDER BY d.id LIMIT $9`,
    [
      ...[actor.zones, zone ?? null, tag ?? null, disabled ?? null, after ?? null, retired, text ?? null],
      ...[silentSinceMs ?? null, limit],
    ],
  );
  const { rows } = await database.query<{ total: number }>(
    `SELECT count(*)::int AS total FROM devices d WHERE retired_at IS NULL AND ${deviceVisibleSql('$1')}`,
    [actor.zones],
  );
  return { total: rows[0]?.total ?? 0, devices: devices.map((row) => Object.assign(row, { zones: zonesOf(row) })) };
}

export async function findDeviceRecord(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  corrected = false,
): Promise<Outcome<DeviceRecord>> {
  const devices = await queryPrepared<
    Omit<DeviceRecord, 'keys' | 'api_keys' | 'metrics' | 'maintenance'> & { readonly maintenance: Maintenance | null }
  >(
    database,
    `SELECT ${DEVICE}, d.report_interval_s, ${CURRENT_MAINTENANCE_SQL} AS maintenance,
       (SELECT code FROM station_codes WHERE device_id = d.id) AS station_code,
       (SELECT gateway_id FROM gateway_devices WHERE device_id = d.id) AS gateway
     FROM ${DEVICE_TABLES} WHERE d.id = $2 AND ${deviceVisibleSql('$1')}`,
    [actor.zones, id],
  );
  if (devices.rows[0] === undefined) return deviceNotFound(id);
  const { maintenance, ...device } = devices.rows[0];
  const keys = await queryPrepared<DeviceRecord['keys'][number]>(
    database,
    `SELECT key_id AS id, thumbprint, ${VALIDITY} FROM device_keys WHERE device_id = $1 ORDER BY created_at, key_id`,
    [id],
  );
  const apiKeys = await queryPrepared<KeyValidity>(
    database,
    `SELECT id, ${VALIDITY} FROM api_keys WHERE device_id = $1 ORDER BY created_at, id`,
    [id],
  );
  const series = await listConfiguredSeries(database, [id]);
  const view = corrected ? 'corrected' : 'kept';
  const newest = await readLatestReadings(database, await loadSeriesAs(database, series, view));
  const metrics = series.flatMap((each, index): DeviceRecord['metrics'] => {
    const reading = newest[index];
    if (isUnlisted(each, reading?.timeUs)) return [];
    const named = { metric: each.name, ...displayFieldsOf(each), unit: each.unit };
    if (reading === undefined) return [{ ...named, time: null, value: null }];
    return [{ ...named, time: formatTimestamptz(reading.timeUs), value: reading.value ?? reading.sum }];
  });
  const merges = series.flatMap((each) => mergeOf(each, series) ?? []);
  return successResult({
    ...device,
    zones: zonesOf(device),
    ...(maintenance && { maintenance }),
    keys: keys.rows,
    api_keys: apiKeys.rows,
    metrics,
    ...(merges.length > 0 && { merges }),
  });
}

const VALIDITY = ['not_before', 'not_after', 'revoked_at', 'created_at']
  .map((column) => `${iso(column)} AS ${column}`)
  .join(', ');
