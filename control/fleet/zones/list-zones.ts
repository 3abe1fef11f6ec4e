import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

/** A zone as the CLI prints it, so the field names are public. */
export interface ZoneListEntry {
  readonly zone: string;
  /** Version to send with the next update (optimistic locking). */
  readonly version: number;
  readonly name: string;
  readonly area_km2: number;
  /** Number of vertices in all rings. */
  readonly positions: number;
  /** Number of devices located in the zone. */
  readonly devices: number;
  /** West, south, east and north, in degrees. */
  readonly bbox: readonly [number, number, number, number];
}

/** Lists the actor's zones, ordered by id. */
export async function listZones({ database }: DatabaseStore, { zones }: Actor): Promise<readonly ZoneListEntry[]> {
  const { rows } = await database.query<ZoneListEntry>(
    `SELECT z.id AS zone, z.version, z.name, round((ST_Area(z.area::geography) / 1e6)::numeric, 3)::float8 AS area_km2,
            ST_NPoints(z.area) AS positions,
            (SELECT count(*)::int FROM devices d WHERE ST_Covers(z.area, d.position::geometry)) AS devices,
            ARRAY[ST_XMin(z.area), ST_YMin(z.area), ST_XMax(z.area), ST_YMax(z.area)] AS bbox
     FROM zones z WHERE $1::text[] IS NULL OR z.id = ANY($1) ORDER BY z.id`,
    [zones],
  );
  return rows;
}
