import type { Pool } from 'pg';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { visiblePlaces, type NamedPlace } from '../../../core/places/place.ts';
import type { Actor } from '../../actor.ts';
import { toPoint } from '../alerts/wire.ts';
import { rejectWith } from '../../outcome.ts';

export const SELECT_NAMED_PLACES = `
  SELECT p.id, p.name, p.rank, json_build_object('lat', ST_Y(p.position::geometry), 'lon', ST_X(p.position::geometry)) AS position,
    ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, p.position::geometry) ORDER BY z.id) AS zones
  FROM places p ORDER BY p.rank`;

/** The named places in the actor's zones, in creation order. */
export async function listNamedPlaces(
  database: Pick<Pool, 'query'>,
  { zones }: Pick<Actor, 'zones'>,
): Promise<readonly NamedPlace[]> {
  return visiblePlaces((await database.query<NamedPlace>(SELECT_NAMED_PLACES)).rows, zones);
}

export const placeNotFound = (id: string) => rejectWith('not-found', `no named place has the id ${id}`);

export function describeNamedPlace({ id, name, position }: Omit<NamedPlace, 'zones'>): Place {
  return { id, name, position: toPoint(position), named: true };
}
