import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

/** In the words of the wire. */
export interface ListedZone {
  readonly zone: string;
  /** To be named by whoever changes it. */
  readonly version: number;
  readonly name: string;
  readonly area_km2: number;
  /** Corners of all rings. */
  readonly positions: number;
  /** That stand in it. */
  readonly devices: number;
  /** West, south, east, north, degrees. */
  readonly bbox: readonly [number, number, number, number];
}

/** Those of the actor, in the order of their ids. */
export async function listZones({ database }: DatabaseStore, { zones }: Actor): Promise<readonly ListedZone[]> {
  const { rows } = await database.query<ListedZone>(
    `SELECT z.id AS zone, z.version, z.name, round((ST_Area(z.area::geography) / 1e6)::numeric, 3)::float8 AS area_km2,
            ST_NPoints(z.area) AS positions,
            (SELECT count(*)::int FROM devices d WHERE ST_Covers(z.area, d.position::geometry)) AS devices,
            ARRAY[ST_XMin(z.area), ST_YMin(z.area), ST_XMax(z.area), ST_YMax(z.area)] AS bbox
     FROM zones z WHERE $1::text[] IS NULL OR z.id = ANY($1) ORDER BY z.id`,
    [zones],
  );
  return rows;
}
