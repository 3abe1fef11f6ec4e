import { placesSchema, type Place } from '../../contracts/api/zones-and-rules.ts';
import { ask } from '../api/api.ts';
import { knownPlaces } from './known-places.ts';

/** Those by which people know where something is. */
export async function loadPlaces(signal: AbortSignal): Promise<readonly Place[]> {
  return knownPlaces((await ask(placesSchema, '/v1/places?limit=500', { signal })).items);
}
