import type { PoolClient } from 'pg';
import type { DrawnZone } from '../../../core/geo/zone-collection.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { compareMembers, type AuditFact } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type Written } from '../../change-registry.ts';
import { refuse, type MemberError, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

export interface ImportedZones {
  readonly imported: readonly string[];
  /** What has become of zones on their way in: one line for each, for whoever imports them. */
  readonly changes: readonly string[];
}

interface DrawnBorder {
  readonly id: string;
  readonly reason: string | null;
  readonly lon: number | null;
  readonly lat: number | null;
  /** Square degrees: as it is drawn, and once its border is mended. */
  readonly drawn: number;
  readonly mended: number;
  readonly crosses: boolean;
}

/** One that was somewhere else under its id. */
interface MovedZone {
  readonly id: string;
  readonly before: string;
  readonly now: string;
}

/** A border may touch itself, as in spikes of no width, as long as that changes no more than this part of the area. */
const MOST_CHANGED = 0.001;

/** The area of a zone as it is kept: its border mended, and what lies beyond 180° cut off and moved to where it is. */
const DRAWN = `
  SELECT zone.id, zone.name, drawn, mended,
         CASE WHEN ST_XMax(mended) > 180 THEN ST_WrapX(mended, 180, -360) ELSE mended END AS kept
    FROM unnest($1::text[], $2::text[], $3::text[]) AS zone (id, name, area)
   CROSS JOIN LATERAL (SELECT ST_SetSRID(ST_GeomFromGeoJSON(area), 4326) AS drawn) geojson
   CROSS JOIN LATERAL (
      SELECT CASE WHEN ST_IsValid(drawn) THEN drawn
                  ELSE ST_CollectionExtract(ST_MakeValid(drawn, 'method=structure'), 3) END AS mended) valid`;

/** Area of the actor's zones ($4); null for a global actor. */
const HELD_AREA = '(SELECT ST_Union(area) AS area FROM zones WHERE id = ANY($4::text[])) held';

/** Degrees, about 1 m. An outline that was exported with rounded coordinates is clipped to the held area instead of refused. */
const ROUNDING_TOLERANCE = 0.000_01;

/**
 * Adds them, or puts them in the place of those with their ids: all of them, or none.
 *
 * @param seen the version of each zone that the actor has seen, 0 for one that was not there: refused when somebody has changed it since
 */
export async function importZones(
  stores: DatabaseStore,
  actor: Actor,
  zones: readonly DrawnZone[],
  seen?: ReadonlyMap<string, number>,
): Promise<Outcome<Written<ImportedZones>>> {
  const foreign = actor.zones === null ? undefined : zones.find(({ id }) => actor.zones?.includes(id) !== true);
  if (foreign !== undefined) return refuse('forbidden', `the zone ${foreign.id} is not one of those of ${actor.name}`);
  const drawn = [
    zones.map(({ id }) => id),
    zones.map(({ name }) => name),
    zones.map(({ area }) => JSON.stringify(area)),
  ];
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const { rows } = await client.query<DrawnBorder>(
      `SELECT id, reason, ST_X(location) AS lon, ST_Y(location) AS lat, ST_Area(drawn) AS drawn, ST_Area(mended) AS mended,
              ST_XMax(mended) > 180 AS crosses
       FROM (SELECT *, (ST_IsValidDetail(drawn)).* FROM (${DRAWN}) given) checked
       WHERE NOT valid OR ST_XMax(mended) > 180 ORDER BY id`,
      drawn,
    );
    const crossed = rows.filter((row) => row.reason !== null && !isHarmless(row)).map(explain);
    if (crossed.length > 0) return refuse('schema-invalid', crossed.map(({ detail }) => detail).join('; '), crossed);
    const enlarged = await findEnlarged(client, actor, drawn);
    if (enlarged !== undefined) {
      return refuse(
        'forbidden',
        `the zone ${enlarged} would extend beyond the zones of ${actor.name}: ask a global admin`,
      );
    }
    const moved = await client.query<MovedZone>(
      `SELECT id, known.name AS before, given.name AS now
       FROM (${DRAWN}) given JOIN zones known USING (id)
       WHERE known.name <> given.name AND NOT ST_Intersects(known.area, given.kept) ORDER BY id`,
      drawn,
    );
    const before = await loadFacts(client, drawn[0] ?? []);
    for (const { id } of zones) {
      const [version, expected] = [before.get(id)?.version ?? 0, seen?.get(id)];
      if (expected === undefined || expected === version) continue;
      const detail = `the zone ${id} was changed by somebody else: version ${expected} was seen, and it is ${version}`;
      return refuse('version-mismatch', detail);
    }
    await client.query(
      `INSERT INTO zones (id, name, area, registry_version)
       SELECT id, name, ST_Multi(ST_CollectionExtract(
         CASE WHEN NOT ST_Covers(held.area, kept) THEN ST_Intersection(held.area, kept) ELSE kept END, 3)), $5
       FROM (${DRAWN}) given, ${HELD_AREA}
       ON CONFLICT (id) DO UPDATE SET name = excluded.name, area = excluded.area, version = zones.version + 1,
         registry_version = excluded.registry_version`,
      [...drawn, actor.zones, registryVersion],
    );
    const after = await loadFacts(client, drawn[0] ?? []);
    const changes = [...rows.flatMap(describeChanges), ...moved.rows.map(describeMove)];
    const facts = [...after].flatMap(([id, zone]) => factOf(id, before.get(id), zone));
    return accept({ result: { imported: zones.map(({ id }) => id), changes }, facts });
  });
}

/** Id of a drawn zone that would give the actor access to a larger area. */
async function findEnlarged(
  client: PoolClient,
  { zones }: Actor,
  drawn: readonly string[][],
): Promise<string | undefined> {
  if (zones === null) return undefined;
  const { rows } = await client.query<{ id: string }>(
    `SELECT id FROM (${DRAWN}) given, ${HELD_AREA}
     WHERE ST_Covers(ST_Buffer(held.area, ${ROUNDING_TOLERANCE}), kept) IS NOT TRUE OR NOT ST_Relate(held.area, kept, 'T********')
     ORDER BY id LIMIT 1`,
    [...drawn, zones],
  );
  return rows[0]?.id;
}

/** What the audit keeps of a zone: an outline may have thousands of corners. */
interface ZoneFacts {
  readonly version: number;
  readonly name: string;
  readonly area_km2: number;
  readonly bbox: readonly number[];
  /** Differs whenever the outline does. */
  readonly outline_md5: string;
}

async function loadFacts(client: PoolClient, ids: readonly string[]): Promise<ReadonlyMap<string, ZoneFacts>> {
  const { rows } = await client.query<ZoneFacts & { readonly id: string }>(
    `SELECT id, version, name, round((ST_Area(area::geography) / 1e6)::numeric, 3)::float8 AS area_km2,
            ARRAY[ST_XMin(area), ST_YMin(area), ST_XMax(area), ST_YMax(area)] AS bbox, md5(ST_AsBinary(area)) AS outline_md5
     FROM zones WHERE id = ANY($1) ORDER BY id`,
    [ids],
  );
  return new Map(rows.map(({ id, ...zone }) => [id, zone]));
}

function factOf(id: string, before: ZoneFacts | undefined, after: ZoneFacts): readonly AuditFact[] {
  const subject = `zone:${id}`;
  if (before === undefined) return [{ action: 'zone.add', subject, before: null, after: { ...after } }];
  // Its version is another one each time that it is written, also as it was.
  const compared = compareMembers({ ...before, version: after.version }, after);
  return compared === undefined ? [] : [{ action: 'zone.change', subject, ...compared }];
}

function isHarmless({ drawn, mended }: DrawnBorder): boolean {
  return mended > 0 && Math.abs(mended - drawn) <= MOST_CHANGED * mended;
}

function describeChanges(border: DrawnBorder): readonly string[] {
  const { id, reason, crosses } = border;
  return [
    ...(reason === null
      ? []
      : [`the border of "${id}" touches itself${placeOf(border)}: it is mended, and the area stays the same`]),
    ...(crosses ? [`"${id}" lies across 180° and is cut in two there`] : []),
  ];
}

/** Tools number the areas of each file from 1. */
function describeMove({ id, before, now }: MovedZone): string {
  return `"${id}" was "${before}" and is "${now}" now, elsewhere: if both are meant, give them ids of their own, or name the property that has one with --id-property`;
}

function explain(border: DrawnBorder): MemberError {
  const detail = `"${border.id}": ${border.reason ?? ''}${placeOf(border)}; redraw the border there so that it does not cross itself`;
  return { pointer: `/${border.id}`, detail };
}

function placeOf({ lon, lat }: DrawnBorder): string {
  return lon === null || lat === null ? '' : ` at [${lon}, ${lat}]`;
}
