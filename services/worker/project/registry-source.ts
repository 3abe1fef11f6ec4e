import type { Pool } from 'pg';
import { PROBE_METRIC, PROBE_UNIT, PROBE_KEY_ID } from '../../../contracts/redis/probe-device.ts';
import type {
  ApiKeyRecord,
  DeviceRecordJson,
  EnrolmentTokenRecord,
  IpBlockRecord,
  MaintenanceRecord,
  PlaceRecord,
  ZoneRecord,
} from '../../../contracts/redis/registry.ts';
import type { RuleExtensionsRecord } from '../../../contracts/redis/rule-extensions.ts';
import { SELECT_NAMED_PLACES_SQL } from '../../../control/alerting/places/list-places.ts';
import { DEVICE_OFFSETS_SQL } from '../../../control/fleet/calibrations/list-calibrations.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceSiteIdSql, deviceZonesSql } from '../../../control/fleet/zones/device-in-zone.ts';
import { REMOVED_DEVICES_SQL } from '../../../control/fleet/erasure/erased-devices.ts';
import { VOIDED_RANGES_SQL } from '../../../control/fleet/voids/list-voids.ts';
import { loadSensorLabels } from '../../../control/fleet/metrics/metric-labels.ts';
import { loadValueUnits } from '../../../control/fleet/metrics/value-units.ts';
import { ignoreMissingMigration } from '../../../platform/postgres/missing-migration.ts';
import { loadRestarts } from '../../../control/fleet/meters/restarts.ts';
import { loadRecentReadings } from '../../../control/fleet/meters/recent-readings.ts';

/** Registry data loaded from the database, in the record formats of contracts/redis/registry.ts. */
export interface RegistryRows {
  readonly devices: ReadonlyMap<string, DeviceRecordJson>;
  readonly apiKeys: ReadonlyMap<string, ApiKeyRecord>;
  readonly rules: ReadonlyMap<string, unknown>;
  /** Null for a rule without extensions. */
  readonly ruleExtensions: ReadonlyMap<string, RuleExtensionsRecord | null>;
  readonly zones: ReadonlyMap<string, ZoneRecord>;
  /** Null for a used token, which is removed from the projection. */
  readonly enrolmentTokens: ReadonlyMap<string, EnrolmentTokenRecord | null>;
  /** Keyed by network; null for a block that was lifted. */
  readonly ipBlocks: ReadonlyMap<string, IpBlockRecord | null>;
  /** Always loaded in full: places are few, and any zone change can affect them. */
  readonly places: ReadonlyMap<string, PlaceRecord>;
  readonly maintenance: ReadonlyMap<string, MaintenanceRecord>;
}

export interface RegistryVersions {
  readonly version: string;
  /** The registry version of the last change to device permissions. */
  readonly trust: string;
  /** Hash of the newest audit entry, which changes with anything that an operator does. */
  readonly audit: string | null;
  /** Changes whenever a transaction that wrote anything has ended. */
  readonly snapshot: string;
}

export async function loadRegistryVersions(database: Pool): Promise<RegistryVersions> {
  const { rows } = await queryPrepared<RegistryVersions>(
    database,
    `SELECT version::text, trust_version::text AS trust, (SELECT hash FROM audit_head) AS audit,
       pg_current_snapshot()::text AS snapshot FROM registry_state`,
  );
  const [versions] = rows;
  if (versions === undefined) throw new Error('the table registry_state is empty; apply the migrations');
  return versions;
}

/** Loads the devices' report intervals as the JSON stored under `redisKeys.reportIntervals`. */
export async function loadReportIntervalsJson(database: Pool): Promise<string> {
  const { rows } = await database.query({
    text: 'SELECT id, report_interval_s FROM devices WHERE report_interval_s IS NOT NULL',
    rowMode: 'array',
  });
  return JSON.stringify(rows);
}

/** An ended period still applies to late readings, which may be a week old. */
const IS_RECENT = `ends_at > now() - interval '7 days'`;

/** Number of records in each part of the registry. */
export type RegistryRecordCounts = Readonly<Record<keyof RegistryRows, number>>;

export async function loadRegistryRecordCounts(database: Pool): Promise<RegistryRecordCounts> {
  const { rows } = await database.query<RegistryRecordCounts>(
    `SELECT (SELECT count(*)::int FROM devices) + provers AS devices, (SELECT count(*)::int FROM api_keys) + provers AS "apiKeys",
            (SELECT count(DISTINCT id)::int FROM rules) AS rules, (SELECT count(*)::int FROM zones) AS zones,
            (SELECT count(*)::int FROM (SELECT DISTINCT ON (id) extensions FROM rules ORDER BY id, version DESC) newest
             WHERE extensions <> '{}') AS "ruleExtensions",
            (SELECT count(*)::int FROM enrolment_tokens WHERE used_at IS NULL) AS "enrolmentTokens",
            (SELECT count(*)::int FROM ip_blocks WHERE ended_at IS NULL) AS "ipBlocks",
            (SELECT count(DISTINCT device_id)::int FROM device_maintenance WHERE ${IS_RECENT}) AS maintenance,
            (SELECT count(*)::int FROM places) AS places
     FROM (SELECT count(*)::int AS provers FROM prover) p`,
  );
  const [sizes] = rows;
  if (sizes === undefined) throw new Error('the count query returned no row');
  return sizes;
}

/**
 * Loads the records changed after a version (`0` for all). A changed area reloads every device, since zone
 * membership may differ. A change to a site marks its devices as changed instead.
 */
export async function loadRegistryRows(database: Pool, afterVersion: string): Promise<RegistryRows> {
  const zones = await database.query<{ record: ZoneRecord; is_site: boolean }>(
    `SELECT json_build_object('id', id, 'name', name, 'area', ST_AsGeoJSON(area)::json) AS record, is_site
     FROM zones WHERE registry_version > $1`,
    [afterVersion],
  );
  const devicesAfter = zones.rows.some((zone) => !zone.is_site) ? '0' : afterVersion;
  const devices = await database.query<{ record: DeviceRecordJson }>(DEVICES, [devicesAfter]);
  await addMetricDetails(database, new Map(devices.rows.map(({ record }) => [record.id, record])));
  const apiKeys = await database.query<{ id: string; record: ApiKeyRecord }>(API_KEYS, [afterVersion]);
  const probeDevices = await database.query<ProbeDeviceRow>(PROBE_DEVICES, [afterVersion]);
  // Reads the table instead of `current_rules`, so that rules reach the workers while the migration waits.
  const rules = await database.query<{ id: string; definition: unknown; extended: RuleExtensionsRecord | null }>(
    `SELECT DISTINCT ON (id) id, definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition,
       CASE WHEN extensions <> '{}' THEN jsonb_build_object('kind', kind, 'extensions', extensions) END AS extended
     FROM rules WHERE registry_version > $1 ORDER BY id, version DESC`,
    [afterVersion],
  );
  const tokens = await database.query<{ hash: string; record: EnrolmentTokenRecord | null }>(ENROLMENT_TOKENS, [
    afterVersion,
  ]);
  const ipBlocks = await database.query<{ network: string; record: IpBlockRecord | null }>(IP_BLOCKS, [afterVersion]);
  const places = await database.query<PlaceRecord>(SELECT_NAMED_PLACES_SQL);
  const maintenance = await database.query<{ id: string; record: MaintenanceRecord }>(MAINTENANCE, [afterVersion]);
  return {
    maintenance: new Map(maintenance.rows.map(({ id, record }) => [id, record])),
    places: new Map(places.rows.map((record) => [record.id, record])),
    ipBlocks: new Map(ipBlocks.rows.map(({ network, record }) => [network, record])),
    enrolmentTokens: new Map(tokens.rows.map(({ hash, record }) => [hash, record])),
    zones: new Map(zones.rows.map(({ record }) => [record.id, record])),
    devices: new Map([...devices.rows, ...probeDevices.rows].map(({ record }) => [record.id, record])),
    apiKeys: new Map([
      ...apiKeys.rows.map(({ id, record }) => [id, record] as const),
      ...probeDevices.rows.map((probeDevice) => [probeDevice.api_key_id, probeDevice.api_key] as const),
    ]),
    rules: new Map(rules.rows.map(({ id, definition }) => [id, definition])),
    ruleExtensions: new Map(rules.rows.map(({ id, extended }) => [id, extended])),
  };
}

/** Queries of their own, so that devices reach ingest and the workers while the migration waits. */
async function addMetricDetails(database: Pool, records: ReadonlyMap<string, DeviceRecordJson>): Promise<void> {
  if (records.size === 0) return;
  const ids = [...records.keys()];
  const labels = await loadSensorLabels(database, ids).catch(ignoreMissingMigration);
  for (const { device, metric, label } of labels ?? []) {
    const record = records.get(device);
    if (record !== undefined) record.labels = { ...record.labels, [metric]: label };
  }
  for (const [device, restarts] of (await loadRestarts(database, ids).catch(ignoreMissingMigration)) ?? []) {
    const record = records.get(device);
    if (record !== undefined) record.restarts = restarts;
  }
  for (const { device, ...recent } of (await loadRecentReadings(database, ids).catch(ignoreMissingMigration)) ?? []) {
    const record = records.get(device);
    if (record !== undefined) record.recent = [...(record.recent ?? []), recent];
  }
  const units = await loadValueUnits(database, ids).catch(ignoreMissingMigration);
  for (const { device, name, statedUnit, displayUnit } of units ?? []) {
    const record = records.get(device);
    if (record === undefined) continue;
    record.display_units = { ...record.display_units, [name]: displayUnit };
    if (statedUnit !== null) record.stated_units = { ...record.stated_units, [name]: statedUnit };
  }
}

const MS = (column: string): string => `floor(extract(epoch FROM ${column}) * 1000)::bigint`;

const VALIDITY = `'not_before_ms', ${MS('k.not_before')}, 'not_after_ms', ${MS('k.not_after')},
  'revoked_at_ms', ${MS('k.revoked_at')}`;

/** SQL for base64url. PostgreSQL's base64 inserts line breaks and uses the standard alphabet. */
const base64url = (bytes: string): string => `translate(encode(${bytes}, 'base64'), E'+/=\\n', '-_')`;

/** Optional device fields, omitted when null. */
const OPTIONAL_FIELDS = `jsonb_strip_nulls(jsonb_build_object(
  'name', d.name,
  'site_id', ${deviceSiteIdSql()},
  'hardware_since_ms', (SELECT ${MS('min(k.created_at)')} FROM device_keys k WHERE k.device_id = d.id AND k.created_at > d.replaced_at),
  'replaced_ms', ${MS('d.replaced_at')},
  'relayed', (SELECT true FROM gateway_devices a WHERE a.device_id = d.id AND d.replaced_at IS NOT NULL),
  'voided', ${VOIDED_RANGES_SQL},
  'maintenance_until_ms', (SELECT ${MS('max(p.ends_at)')} FROM device_maintenance p WHERE p.device_id = d.id),
  'retired', CASE WHEN d.retired_at IS NOT NULL THEN true END,
  'removed', CASE WHEN d.id IN (${REMOVED_DEVICES_SQL}) THEN true END,
  'labels', (SELECT jsonb_object_agg(m.name, m.label) FROM metrics m WHERE m.device_id = d.id AND m.label IS NOT NULL),
  'numbers', (SELECT jsonb_agg(m.name ORDER BY m.metric_id) FROM metrics m WHERE m.device_id = d.id AND m.unit IS NULL AND m.is_number)))`;

const DEVICES = `
  SELECT jsonb_build_object(
    'id', d.id, 'class', d.class, 'disabled', d.disabled, 'site', d.site, 'owner', d.owner,
    'position', CASE WHEN d.position IS NULL THEN NULL ELSE json_build_object(
      'lat', ST_Y(d.position::geometry), 'lon', ST_X(d.position::geometry), 'alt_m', d.altitude_m) END,
    'status', d.status, 'tags', to_json(d.tags),
    'zones', to_json(${deviceZonesSql()}),
    'keys', coalesce((SELECT json_object_agg(k.key_id, json_build_object(
      'public_key', ${base64url('k.public_key')}, 'thumbprint', k.thumbprint, ${VALIDITY}))
      FROM device_keys k WHERE k.device_id = d.id), '{}'),
    'metrics', coalesce((SELECT json_object_agg(m.name, m.unit) FROM metrics m WHERE m.device_id = d.id), '{}')
  ) || ${OPTIONAL_FIELDS} || CASE WHEN offsets IS NULL THEN '{}' ELSE jsonb_build_object('calibrations', offsets) END AS record
  FROM devices d, LATERAL ${DEVICE_OFFSETS_SQL} o (offsets) WHERE d.registry_version > $1`;

const MAINTENANCE = `
  SELECT DISTINCT ON (d.id) d.id, json_build_object('from_ms', ${MS('starts_at')}, 'until_ms', ${MS('ends_at')}) AS record
  FROM device_maintenance p JOIN devices d ON d.id = p.device_id
  WHERE d.registry_version > $1 AND ${IS_RECENT} ORDER BY d.id, starts_at DESC`;

const API_KEYS = `
  SELECT k.id, json_build_object('device', k.device_id, 'hash', ${base64url('k.secret_hash')}, ${VALIDITY}) AS record
  FROM api_keys k WHERE k.registry_version > $1`;

interface ProbeDeviceRow {
  readonly record: DeviceRecordJson;
  readonly api_key_id: string;
  readonly api_key: ApiKeyRecord;
}

const ALWAYS_VALID = `'not_before_ms', NULL, 'not_after_ms', NULL, 'revoked_at_ms', NULL`;

/** The health probe's device record. It exists only in the projection, so that ingest accepts its messages. */
const PROBE_DEVICES = `
  SELECT json_build_object(
    'id', p.id, 'class', 'fixed', 'disabled', false, 'site', NULL, 'owner', NULL, 'position', NULL, 'status', 'Test',
    'tags', json_build_array(), 'zones', json_build_array(), 'metrics', json_build_object('${PROBE_METRIC}', '${PROBE_UNIT}'),
    'keys', json_build_object('${PROBE_KEY_ID}', json_build_object(
      'public_key', ${base64url('p.public_key')}, 'thumbprint', p.thumbprint, ${ALWAYS_VALID}))) AS record,
    p.api_key_id, json_build_object('device', p.id, 'hash', ${base64url('p.api_key_hash')}, ${ALWAYS_VALID}) AS api_key
  FROM prover p WHERE p.registry_version > $1`;

const ENROLMENT_TOKENS = `
  SELECT ${base64url('t.hash')} AS hash, CASE WHEN t.used_at IS NULL THEN json_build_object(
    'device', t.device_id, 'expires_at_ms', ${MS('t.expires_at')}) END AS record
  FROM enrolment_tokens t WHERE t.registry_version > $1`;

const IP_BLOCKS = `
  SELECT b.network::text AS network, CASE WHEN b.ended_at IS NULL THEN json_build_object(
    'expires_at_ms', ${MS('b.expires_at')}) END AS record
  FROM ip_blocks b WHERE b.registry_version > $1`;
