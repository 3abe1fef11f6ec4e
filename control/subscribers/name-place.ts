import type { NewSubscription } from '../../contracts/operations/subscriptions.ts';
import type { Position } from '../../core/geo/position.ts';
import { findNear } from '../places/gazetteer.ts';

const IN_TOWN_KM = 6;

/** Names a subscription's area from the gazetteer. Anyone can subscribe any address, so no text of theirs may reach an email. */
export function namePlace(position: Position, language: NewSubscription['language']): string {
  const town = findNear(position);
  if (town === undefined) return `${position.lat.toFixed(2)}, ${position.lon.toFixed(2)}`;
  const km = Math.round(town.distance_m / 1000);
  if (km < IN_TOWN_KM) return town.name;
  return { en: `a place ${km} km from ${town.name}`, es: `un lugar a ${km} km de ${town.name}` }[language];
}
