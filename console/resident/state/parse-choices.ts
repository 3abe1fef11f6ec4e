import { DEFAULT_PREFERENCES, type Preferences } from '../../../core/place-warning/decide.ts';
import { RESIDENT_LANGUAGES, type ResidentLanguage } from '../../../core/residents/wording.ts';
import type { ResidentPlace } from '../seams.ts';

const MAX_NAME_LENGTH = 100;
export const THRESHOLDS = [3, 4, 5, 6];

export function parsePreferences(value: unknown): Preferences {
  const { minIntensity, drills } = (value ?? {}) as Record<string, unknown>;
  return {
    minIntensity: THRESHOLDS.find((each) => each === minIntensity) ?? DEFAULT_PREFERENCES.minIntensity,
    drills: drills !== false,
  };
}

export function parsePlace(value: unknown): ResidentPlace | undefined {
  const { name, lat, lon } = (value ?? {}) as Record<string, unknown>;
  if (typeof lat !== 'number' || typeof lon !== 'number' || !(Math.abs(lat) <= 90 && Math.abs(lon) <= 180))
    return undefined;
  return { name: typeof name === 'string' && name !== '' ? name.slice(0, MAX_NAME_LENGTH) : undefined, lat, lon };
}

export function parseLinkPlace(query: URLSearchParams): ResidentPlace | undefined {
  const [lat, lon] = ['lat', 'lon'].map((name) => Number(query.get(name)?.trim() || NaN));
  return parsePlace({ name: query.get('place'), lat, lon });
}

/** The first of these language tags that the page speaks. */
export function findLanguage(tags: readonly unknown[]): ResidentLanguage | undefined {
  return tags
    .map((tag) => RESIDENT_LANGUAGES.find((known) => known === String(tag).toLowerCase().split('-')[0]))
    .find(Boolean);
}
