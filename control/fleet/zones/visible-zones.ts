import type { PageOf } from '../../../contracts/api/common.ts';
import type { Zone, ZoneWithArea } from '../../../contracts/api/zones-and-rules.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceInZoneSql } from './device-in-zone.ts';

const ZONE = `z.id, z.name, z.is_site, (SELECT count(*)::int FROM devices d
  WHERE d.retired_at IS NULL AND ${deviceInZoneSql()}) AS devices`;

export const zoneNotFound = (id: string): Outcome<never> => errorOutcome('not-found', `there is no zone ${id}`);

/** Lists one page of the zones visible to the actor, ordered by id. */
export async function listVisibleZones(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<Zone>>> {
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const { rows } = await database.query<Zone>(
    `SELECT ${ZONE} FROM zones z WHERE ($1::text[] IS NULL OR z.id = ANY($1)) AND ($2::text IS NULL OR z.id > $2)
     ORDER BY z.id LIMIT $3`,
    [actor.zones, cursor.value?.[0] ?? null, limit + 1],
  );
  return successResult(pageOfRows(rows, limit, { map: (zone) => zone, sortKey: ({ id }) => [id] }));
}

export async function findVisibleZone(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<ZoneWithArea>> {
  const { rows } = await database.query<ZoneWithArea>(
    `SELECT ${ZONE}, z.version, ST_AsGeoJSON(z.area)::jsonb AS area FROM zones z
     WHERE z.id = $2 AND ($1::text[] IS NULL OR z.id = ANY($1))`,
    [actor.zones, id],
  );
  const [zone] = rows;
  return zone === undefined ? zoneNotFound(id) : successResult(zone);
}

/** A zone as the CLI prints it, so the field names are public. */
interface ZoneListEntry {
  readonly zone: string;
  /** Version to send with the next update (optimistic locking). */
  readonly version: number;
  readonly name: string;
  readonly is_site: boolean;
  readonly area_km2: number;
  readonly positions: number;
  readonly devices: number;
  /** West, south, east and north, in degrees; null for a site. */
  readonly bbox: readonly [number, number, number, number] | null;
}

export async function listZones({ database }: DatabaseStore, { zones }: Actor): Promise<readonly ZoneListEntry[]> {
  const { rows } = await database.query<ZoneListEntry>(
    `SELECT z.id AS zone, z.version, z.name, z.is_site,
            round((ST_Area(z.area::geography) / 1e6)::numeric, 3)::float8 AS area_km2,
            ST_NPoints(z.area) AS positions,
            (SELECT count(*)::int FROM devices d WHERE ${deviceInZoneSql()}) AS devices,
            CASE WHEN NOT z.is_site THEN ARRAY[ST_XMin(z.area), ST_YMin(z.area), ST_XMax(z.area), ST_YMax(z.area)] END AS bbox
     FROM zones z WHERE $1::text[] IS NULL OR z.id = ANY($1) ORDER BY z.id`,
    [zones],
  );
  return rows;
}
