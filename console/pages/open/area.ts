import type { WarnedPlace } from '../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { toWarnedPlace } from '../../../contracts/api/warned-places.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { choosePlaces } from '../../../core/places/choose-places.ts';
import { WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityBy } from '../../../core/seismology/shaking.ts';
import { positionOf } from '../../components/arrivals.ts';
import { evidenceOf } from '../../components/earthquake.ts';

/** What somebody has chosen: a town of the list, or a spot on the map. */
export interface Choice {
  readonly townId?: string;
  readonly spot?: Position;
  readonly radiusKm: number;
}

/** About which somebody wants to hear. */
export interface Area {
  readonly position: Position;
  readonly name: string;
  /** Undefined between towns. */
  readonly townId: string | undefined;
  readonly radiusKm: number;
}

/** That near to its middle one is in a town. */
const IN_TOWN_KM = 6;

/**
 * Undefined where there are no towns.
 *
 * @param nameOf a place that lies beside a town
 */
export function areaOf(
  { townId, spot, radiusKm }: Choice,
  towns: readonly Place[],
  nameOf: (km: number, town: string) => string,
): Area | undefined {
  const chosen = towns.find(({ id }) => id === townId) ?? towns[0];
  if (chosen === undefined) return undefined;
  if (spot === undefined) {
    return { position: positionOf(chosen.position), name: chosen.name, townId: chosen.id, radiusKm };
  }
  const kmTo = ({ position }: Place): number => distanceM(positionOf(position), spot) / 1000;
  const nearest = towns.reduce((best, town) => (kmTo(town) < kmTo(best) ? town : best));
  const km = Math.round(kmTo(nearest));
  return km < IN_TOWN_KM
    ? { position: spot, name: nearest.name, townId: nearest.id, radiusKm }
    : { position: spot, name: nameOf(km, nearest.name), townId: undefined, radiusKm };
}

/** The places of an alert, after the visitor's own, which is included even if it is not warned. */
export function withOwnPlace(alert: PublicAlert, own: Area | undefined): readonly WarnedPlace[] {
  const places = alert.places ?? [];
  if (own === undefined) return places;
  const place = { id: own.townId ?? 'own', name: own.name, position: own.position };
  const first = choosePlaces(evidenceOf(alert), { own: place, named: [], towns: [] }, 1).map(toWarnedPlace);
  return [...first, ...places.filter(({ id }) => id !== place.id)];
}

/**
 * How many of these alerts warned any part of the area or, with a minimum, expected that at its centre. False alarms and alerts
 * without an estimate of shaking are not counted.
 */
export function countWarnings(
  alerts: readonly PublicAlert[],
  { position, radiusKm }: Area,
  minIntensity?: number,
): number {
  const radiusM = minIntensity === undefined ? radiusKm * 1000 : 0;
  const awayM = (centre: Position): number => Math.max(0, distanceM(centre, position) - radiusM);
  return alerts.filter(
    ({ state, shaking }) =>
      state !== 'cancelled' && intensityBy(shaking?.warned ?? [], awayM) >= (minIntensity ?? WARNING_INTENSITY),
  ).length;
}

/** Named places in the operator's order, then towns alphabetically. */
export function sortForMenu(places: readonly Place[], locale: string): readonly Place[] {
  const { compare } = new Intl.Collator(locale);
  const towns = places.filter(({ named }) => named !== true).sort((a, b) => compare(a.name, b.name));
  return [...places.filter(({ named }) => named === true), ...towns];
}
