import type { Pool } from 'pg';
import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import type { Position } from '../../../core/geo/position.ts';
import { filterPlacesByZones, type NamedPlace } from '../../../core/places/place.ts';
import { successResult } from '../../../core/result.ts';
import { type Actor, deviceVisibleSql } from '../../actor.ts';
import { encodePageCursor, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { toPoint } from '../alerts/wire.ts';
import { findTownsAround, type Town } from './gazetteer.ts';

export const SELECT_NAMED_PLACES_SQL = `
  SELECT p.id, p.name, p.rank, json_build_object('lat', ST_Y(p.position::geometry), 'lon', ST_X(p.position::geometry)) AS position,
    ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, p.position::geometry) ORDER BY z.id) AS zones
  FROM places p ORDER BY p.rank`;

/** The named places in the actor's zones, in creation order. */
export async function listNamedPlaces(
  database: Pick<Pool, 'query'>,
  { zones }: Pick<Actor, 'zones'>,
): Promise<readonly NamedPlace[]> {
  return filterPlacesByZones((await database.query<NamedPlace>(SELECT_NAMED_PLACES_SQL)).rows, zones);
}

export const placeNotFound = (id: string) => errorOutcome('not-found', `no named place has the id ${id}`);

export async function findNamedPlace(database: Pick<Pool, 'query'>, id: string) {
  const place = (await listNamedPlaces(database, { zones: null })).find((each) => [each.id, each.name].includes(id));
  return place === undefined ? placeNotFound(id) : successResult(place.position);
}

export function toApiPlace({ id, name, position }: Omit<NamedPlace, 'zones'>): Place {
  return { id, name, position: toPoint(position), named: true };
}

export const toApiTown = ({ id, name, position }: Town): Place => ({ id, name, position: toPoint(position) });

/** Distance from the devices within which a detected earthquake can still be felt. */
const SEARCH_RADIUS_M = 150_000;
/** Device positions are snapped to a grid of this size before searching for towns. */
const CELL_DEGREES = 0.25;
const MAX_CELLS = 2000;
const CACHE_TTL_MS = 60_000;

const MAX_NEARBY_TOWNS = 200;

export const listNearbyTowns = (position: Position): Place[] =>
  findTownsAround([position], SEARCH_RADIUS_M).slice(0, MAX_NEARBY_TOWNS).map(toApiTown);

/** Lists the named places visible to the actor, then the towns around the actor's devices by population. */
export class PlaceDirectory {
  readonly #cache = new TtlCache<readonly Town[]>(CACHE_TTL_MS);

  async list({ database }: DatabaseStore, actor: Actor, { limit, after }: PageQuery): Promise<Outcome<PageOf<Place>>> {
    const cursor = decodePageCursor(z.tuple([z.string()]), after);
    if (!cursor.ok) return cursor;
    const towns = await this.#cache.get(JSON.stringify(actor.zones), async () => {
      const { rows } = await database.query<Position>(
        `SELECT DISTINCT round(ST_Y(d.position::geometry) / ${CELL_DEGREES}) * ${CELL_DEGREES} AS lat,
           round(ST_X(d.position::geometry) / ${CELL_DEGREES}) * ${CELL_DEGREES} AS lon
         FROM devices d WHERE d.retired_at IS NULL AND d.position IS NOT NULL AND ${deviceVisibleSql('$1')} LIMIT ${MAX_CELLS}`,
        [actor.zones],
      );
      return findTownsAround(rows, SEARCH_RADIUS_M);
    });
    const named = await listNamedPlaces(database, actor);
    const places = [
      ...named.map(toApiPlace),
      ...towns.filter((town) => !named.some(({ name }) => name === town.name)).map(toApiTown),
    ];
    const begin = cursor.value === undefined ? 0 : places.findIndex(({ id }) => id === cursor.value?.[0]) + 1;
    const items = places.slice(begin, begin + limit);
    const last = items.at(-1);
    return successResult({
      items,
      next: begin + limit < places.length && last !== undefined ? encodePageCursor([last.id]) : null,
    });
  }
}
