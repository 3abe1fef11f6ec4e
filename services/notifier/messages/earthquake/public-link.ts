import type { Position } from '../../../../core/geo/position.ts';
import type { Language } from '../texts.ts';

/** The query that opens the public page for a subscriber. The position is rounded to about a kilometre. */
export function placeQuery({ lat, lon }: Position, place: string | undefined, lang: Language): string {
  const query = { lat: lat.toFixed(2), lon: lon.toFixed(2), ...(place !== undefined && { place }), lang };
  return `?${new URLSearchParams(query).toString()}`;
}
