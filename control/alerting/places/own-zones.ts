import type { Pool } from 'pg';
import type { Place } from '../../../core/places/place.ts';
import type { Actor } from '../../actor.ts';
import type { StoredAlert } from '../alerts/stored-alert.ts';

const MAX_ZONES = 2;

/** Longitudes are scaled by cos(latitude), so that the planar nearest point is the nearest on the ground. */
const NEAREST_ZONES_SQL = `
  SELECT e.alert, 'zone:' || z.id AS id, z.name, json_build_object('lat', ST_Y(z.point), 'lon', ST_X(z.point) / k) AS position
  FROM unnest($1::text[], $2::float8[], $3::float8[]) e (alert, lat, lon), greatest(cosd(e.lat), 0.01) k, LATERAL (
    SELECT id, name, ST_ClosestPoint(ST_Scale(area, k, 1), ST_SetSRID(ST_MakePoint(k * unwrapped, e.lat), 4326)) AS point
    FROM zones, LATERAL (SELECT e.lon + 360 * round((ST_XMin(area) - e.lon) / 360)) u (unwrapped)
    WHERE id = ANY($4) AND NOT is_site AND NOT EXISTS (SELECT FROM places p WHERE ST_Covers(area, p.position::geometry))
    ORDER BY area <-> ST_SetSRID(ST_MakePoint(unwrapped, e.lat), 4326), id LIMIT ${MAX_ZONES}
  ) z`;

/**
 * A zone-limited reader's nearest zones, each as a place at its point nearest to the earthquake. A zone that contains a
 * named place is represented by that place instead.
 * @returns a function that gives the places for one of the alerts
 */
export async function loadOwnZonePlaces(
  database: Pool,
  { zones }: Pick<Actor, 'zones'>,
  alerts: readonly StoredAlert[],
): Promise<(alert: StoredAlert) => readonly Place[]> {
  const centres = alerts.flatMap(({ id, evidence: { origin, shaking } }) => {
    const centre = shaking && (origin ?? shaking.warned[0]);
    return centre === undefined ? [] : [{ id, lat: centre.lat, lon: centre.lon }];
  });
  if (zones === null || centres.length === 0) return () => [];
  const { rows } = await database.query<Place & { readonly alert: string }>(NEAREST_ZONES_SQL, [
    centres.map(({ id }) => id),
    centres.map(({ lat }) => lat),
    centres.map(({ lon }) => lon),
    zones,
  ]);
  return ({ id }) => rows.filter(({ alert }) => alert === id);
}
