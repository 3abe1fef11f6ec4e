import { placesApi } from '../../contracts/api/endpoints/places.ts';
import type { Place } from '../../contracts/api/zones-and-rules.ts';
import { callApi } from '../api/api.ts';
import { selectLandmarks } from './landmarks.ts';

/** Loads the places that maps label for orientation. */
export async function loadLandmarks(signal: AbortSignal): Promise<readonly Place[]> {
  return selectLandmarks((await callApi(placesApi.list, { query: { limit: 500 }, signal })).items);
}
