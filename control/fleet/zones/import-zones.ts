import type { PoolClient } from 'pg';
import { type ParsedZone, parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { successResult } from '../../../core/result.ts';
import { findDuplicateJsonKey } from '../../../core/telemetry/json-duplicate-keys.ts';
import { decodeText } from '../../../core/text/decode-text.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type FieldError, type Outcome } from '../../outcome.ts';
import { diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { addZonesToEarlierAlerts } from './earlier-alerts.ts';
import { changeRegistryAndWarn, type Warned } from '../../alerting/rules/unwatched-values.ts';

interface ImportedZones {
  readonly imported: readonly string[];
  /** One message for the user per zone that the import repaired, split or moved, and one for earlier alerts. */
  readonly changes: readonly string[];
}

interface BoundaryCheck {
  readonly id: string;
  readonly reason: string | null;
  readonly lon: number | null;
  readonly lat: number | null;
  /** Area in square degrees, before (`drawn`) and after (`mended`) the boundary is repaired. */
  readonly drawn: number;
  readonly mended: number;
  readonly crosses: boolean;
}

/** A zone whose id previously referred to a different name and location. */
interface MovedZone {
  readonly id: string;
  readonly before: string;
  readonly now: string;
}

/** A self-touching boundary (such as a zero-width spike) is repaired if its area changes by at most this fraction. */
const MAX_REPAIR_AREA_CHANGE = 0.001;

/** Computes each zone's stored geometry: the boundary is repaired and any part beyond 180° is wrapped around. */
const IMPORTED_GEOMETRIES = `
  SELECT zone.id, zone.name, drawn, mended,
         CASE WHEN ST_XMax(mended) > 180 THEN ST_WrapX(mended, 180, -360) ELSE mended END AS kept
    FROM unnest($1::text[], $2::text[], $3::text[]) AS zone (id, name, area)
   CROSS JOIN LATERAL (SELECT ST_SetSRID(ST_GeomFromGeoJSON(area), 4326) AS drawn) geojson
   CROSS JOIN LATERAL (
      SELECT CASE WHEN ST_IsValid(drawn) THEN drawn
                  ELSE ST_CollectionExtract(ST_MakeValid(drawn, 'method=structure'), 3) END AS mended) valid`;

/** Area of the actor's zones ($4); null for a global actor. */
const ACTOR_AREA = '(SELECT ST_Union(area) AS area FROM zones WHERE id = ANY($4::text[])) held';

/**
 * Tolerance in degrees (about 1 m). An outline exported with rounded coordinates is clipped to the actor's area instead
 * of rejected.
 */
const ROUNDING_TOLERANCE = 0.000_01;

/**
 * Atomically adds zones or replaces those with the same ids.
 * @param expectedVersions by zone id, 0 for a new zone; the import is rejected if a stored version differs
 */
export async function importZones(
  stores: DatabaseStore,
  actor: Actor,
  zones: readonly ParsedZone[],
  expectedVersions?: ReadonlyMap<string, number>,
): Promise<Outcome<RegistryWriteResult<Warned<ImportedZones>>>> {
  const foreign = actor.zones === null ? undefined : zones.find(({ id }) => actor.zones?.includes(id) !== true);
  if (foreign !== undefined)
    return errorOutcome('forbidden', `the zone ${foreign.id} is not one of those of ${actor.name}`);
  const drawn = [
    zones.map(({ id }) => id),
    zones.map(({ name }) => name),
    zones.map(({ area }) => JSON.stringify(area)),
  ];
  return await changeRegistryAndWarn(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const sites = await client.query<{ id: string }>(
      'SELECT id FROM zones WHERE is_site AND id = ANY($1) ORDER BY id',
      [drawn[0]],
    );
    const taken = sites.rows.map(({ id }) => ({
      pointer: `/${id}`,
      detail: `"${id}" is a site, which cannot have an area: give the zone another id`,
    }));
    if (taken.length > 0) return errorOutcome('schema-invalid', taken.map(({ detail }) => detail).join('; '), taken);
    const { rows } = await client.query<BoundaryCheck>(
      `SELECT id, reason, ST_X(location) AS lon, ST_Y(location) AS lat, ST_Area(drawn) AS drawn, ST_Area(mended) AS mended,
              ST_XMax(mended) > 180 AS crosses
       FROM (SELECT *, (ST_IsValidDetail(drawn)).* FROM (${IMPORTED_GEOMETRIES}) given) checked
       WHERE NOT valid OR ST_XMax(mended) > 180 ORDER BY id`,
      drawn,
    );
    const crossed = rows.filter((row) => row.reason !== null && !isHarmless(row)).map(explain);
    if (crossed.length > 0)
      return errorOutcome('schema-invalid', crossed.map(({ detail }) => detail).join('; '), crossed);
    const enlarged = await findEnlarged(client, actor, drawn);
    if (enlarged !== undefined) {
      return errorOutcome(
        'forbidden',
        `the zone ${enlarged} would extend beyond the zones of ${actor.name}: ask a global admin`,
      );
    }
    const moved = await client.query<MovedZone>(
      `SELECT id, known.name AS before, given.name AS now
       FROM (${IMPORTED_GEOMETRIES}) given JOIN zones known USING (id)
       WHERE known.name <> given.name AND NOT ST_Intersects(known.area, given.kept) ORDER BY id`,
      drawn,
    );
    const before = await loadAuditSummaries(client, drawn[0] ?? []);
    for (const { id } of zones) {
      const [version, expected] = [before.get(id)?.version ?? 0, expectedVersions?.get(id)];
      if (expected === undefined || expected === version) continue;
      const detail = `the zone ${id} was changed by someone else: expected version ${expected}, found ${version}`;
      return errorOutcome('version-mismatch', detail);
    }
    await client.query(
      `INSERT INTO zones (id, name, area, registry_version)
       SELECT id, name, ST_Multi(ST_CollectionExtract(
         CASE WHEN NOT ST_Covers(held.area, kept) THEN ST_Intersection(held.area, kept) ELSE kept END, 3)), $5
       FROM (${IMPORTED_GEOMETRIES}) given, ${ACTOR_AREA}
       ON CONFLICT (id) DO UPDATE SET name = excluded.name, area = excluded.area, version = zones.version + 1,
         registry_version = excluded.registry_version`,
      [...drawn, actor.zones, registryVersion],
    );
    const after = await loadAuditSummaries(client, drawn[0] ?? []);
    const redrawn = [...after].filter(([id, zone]) => zone.outline_md5 !== before.get(id)?.outline_md5);
    const alertCount = await addZonesToEarlierAlerts(
      client,
      redrawn.map(([id]) => id),
    );
    const changes = [
      ...rows.flatMap(describeChanges),
      ...moved.rows.map(describeMove),
      ...describeEarlierAlerts(alertCount),
    ];
    const audit = [...after].flatMap(([id, zone]) => auditEventsOf(id, before.get(id), zone));
    return successResult({ result: { imported: zones.map(({ id }) => id), changes }, audit });
  });
}

/** Returns the id of an imported zone that would give the actor access to a larger area. */
async function findEnlarged(
  client: PoolClient,
  { zones }: Actor,
  drawn: readonly string[][],
): Promise<string | undefined> {
  if (zones === null) return undefined;
  const { rows } = await client.query<{ id: string }>(
    `SELECT id FROM (${IMPORTED_GEOMETRIES}) given, ${ACTOR_AREA}
     WHERE ST_Covers(ST_Buffer(held.area, ${ROUNDING_TOLERANCE}), kept) IS NOT TRUE OR NOT ST_Relate(held.area, kept, 'T********')
     ORDER BY id LIMIT 1`,
    [...drawn, zones],
  );
  return rows[0]?.id;
}

/** Summary of a zone for the audit log; the full outline may have thousands of vertices. */
interface ZoneAuditSummary {
  readonly version: number;
  readonly name: string;
  readonly area_km2: number;
  readonly bbox: readonly number[];
  /** Hash that detects any change to the outline. */
  readonly outline_md5: string;
}

async function loadAuditSummaries(
  client: PoolClient,
  ids: readonly string[],
): Promise<ReadonlyMap<string, ZoneAuditSummary>> {
  const { rows } = await client.query<ZoneAuditSummary & { readonly id: string }>(
    `SELECT id, version, name, round((ST_Area(area::geography) / 1e6)::numeric, 3)::float8 AS area_km2,
            ARRAY[ST_XMin(area), ST_YMin(area), ST_XMax(area), ST_YMax(area)] AS bbox, md5(ST_AsBinary(area)) AS outline_md5
     FROM zones WHERE id = ANY($1) ORDER BY id`,
    [ids],
  );
  return new Map(rows.map(({ id, ...zone }) => [id, zone]));
}

function auditEventsOf(
  id: string,
  before: ZoneAuditSummary | undefined,
  after: ZoneAuditSummary,
): readonly AuditEvent[] {
  const subject = `zone:${id}`;
  if (before === undefined) return [{ action: 'zone.add', subject, before: null, after: { ...after } }];
  // Ignore the version when comparing: every write increments it, even if nothing changed.
  const compared = diffFields({ ...before, version: after.version }, after);
  return compared === undefined ? [] : [{ action: 'zone.change', subject, ...compared }];
}

function isHarmless({ drawn, mended }: BoundaryCheck): boolean {
  return mended > 0 && Math.abs(mended - drawn) <= MAX_REPAIR_AREA_CHANGE * mended;
}

function describeChanges(border: BoundaryCheck): readonly string[] {
  const { id, reason, crosses } = border;
  return [
    ...(reason === null
      ? []
      : [`the border of "${id}" touches itself${formatLocation(border)}: it was repaired without changing the area`]),
    ...(crosses ? [`"${id}" crosses 180° longitude and was split there`] : []),
  ];
}

function describeEarlierAlerts(count: number): readonly string[] {
  return count === 0
    ? []
    : [`${count} earlier ${count === 1 ? 'alert' : 'alerts'} in the new area can now be seen there`];
}

/** Usually an id collision, because GIS tools number the features of each file from 1. */
function describeMove({ id, before, now }: MovedZone): string {
  return `"${id}" was "${before}" and is "${now}" now, elsewhere: to keep both, give them distinct ids, or select a unique property with --id-property`;
}

function explain(border: BoundaryCheck): FieldError {
  const detail = `"${border.id}": ${border.reason ?? ''}${formatLocation(border)}; redraw the border there so that it does not cross itself`;
  return { pointer: `/${border.id}`, detail };
}

function formatLocation({ lon, lat }: BoundaryCheck): string {
  return lon === null || lat === null ? '' : ` at [${lon}, ${lat}]`;
}

interface ZoneFile {
  readonly name: string;
  readonly content: Uint8Array;
  /** GeoJSON property to derive zone ids from, instead of each feature's id or name. */
  readonly idProperty: string | undefined;
  /** Limit of JSON lists and objects, for a file from the network. */
  readonly maxContainers?: number;
}

export async function importZoneFile(
  stores: DatabaseStore,
  actor: Actor,
  { name, content, idProperty, maxContainers }: ZoneFile,
): Promise<Outcome<RegistryWriteResult<Warned<ImportedZones>>>> {
  const text = decodeText(content);
  if (!text.ok) return rejectFile([`the file is ${text.error}`]);
  const json = parseJsonText(text.value, maxContainers);
  if (!json.ok) return rejectFile([`the file is not valid JSON: ${json.error}`]);
  const repeated = findDuplicateJsonKey(text.value);
  if (repeated !== undefined)
    return rejectFile([`the file has ${JSON.stringify(repeated)} twice in one object: keep one`]);
  const zones = parseZoneCollection(json.value, { idProperty, fileName: name.replace(/\.[^.]*$/, '') });
  if (!zones.ok) return rejectFile(zones.error);
  return await importZones(stores, actor, zones.value);
}

const rejectFile = (problems: readonly string[]) =>
  errorOutcome(
    'schema-invalid',
    problems.join('; '),
    problems.map((detail) => ({ pointer: '/content', detail })),
  );
