import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import type { Position } from '../../../core/geo/position.ts';
import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { toPoint } from '../alerts/wire.ts';
import { encodePageCursor, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findTownsAround, type Town } from './gazetteer.ts';
import { describeNamedPlace, listNamedPlaces } from './named-places.ts';

/** So far away an earthquake that devices notice is still felt. */
const AROUND_M = 150_000;
/** Devices that stand closer are one for this. */
const CELL_DEGREES = 0.25;
const MOST_CELLS = 2000;
const GOOD_FOR_MS = 60_000;

/** The named places that the actor may see, then the towns around the actor's devices by population. */
export class Places {
  readonly #recent = new TtlCache<readonly Town[]>(GOOD_FOR_MS);

  async list({ database }: DatabaseStore, actor: Actor, { limit, after }: PageQuery): Promise<Outcome<PageOf<Place>>> {
    const place = decodePageCursor(z.tuple([z.string()]), after);
    if (!place.ok) return place;
    const towns = await this.#recent.get(JSON.stringify(actor.zones), async () => {
      const { rows } = await database.query<Position>(
        `SELECT DISTINCT round(ST_Y(d.position::geometry) / ${CELL_DEGREES}) * ${CELL_DEGREES} AS lat,
           round(ST_X(d.position::geometry) / ${CELL_DEGREES}) * ${CELL_DEGREES} AS lon
         FROM devices d WHERE d.retired_at IS NULL AND d.position IS NOT NULL AND ${deviceVisibleSql('$1')} LIMIT ${MOST_CELLS}`,
        [actor.zones],
      );
      return findTownsAround(rows, AROUND_M);
    });
    const named = await listNamedPlaces(database, actor);
    const places = [
      ...named.map(describeNamedPlace),
      ...towns
        .filter((town) => !named.some(({ name }) => name === town.name))
        .map(({ id, name, position }): Place => ({ id, name, position: toPoint(position) })),
    ];
    const begin = place.value === undefined ? 0 : places.findIndex(({ id }) => id === place.value?.[0]) + 1;
    const items = places.slice(begin, begin + limit);
    const last = items.at(-1);
    return accept({
      items,
      next: begin + limit < places.length && last !== undefined ? encodePageCursor([last.id]) : null,
    });
  }
}
