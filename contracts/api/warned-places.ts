import type { PlaceWithShaking } from '../../core/places/choose-places.ts';
import type { WarnedPlace } from './alerts.ts';

export const MAX_WARNED_PLACES = 8;

export function toWarnedPlace({ id, name, position, kind, intensity, arrivalUs }: PlaceWithShaking): WarnedPlace {
  return {
    id,
    name,
    position: { type: 'Point', coordinates: [position.lon, position.lat] },
    named: kind !== 'town',
    // Round down: rounding up could move the place into a higher intensity class.
    intensity: Math.floor(intensity * 10) / 10,
    arrives_at: arrivalUs === undefined ? null : new Date(arrivalUs / 1000).toISOString(),
  };
}
