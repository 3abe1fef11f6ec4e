import { distanceM, type Position } from '../geo/position.ts';
import { MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import {
  intensityClassRadiusM,
  shakingAt,
  type LocalShaking,
  type ShakingEstimate,
  type ShakingEvidence,
} from '../seismology/shaking.ts';
import { isSameTown, type Place } from './place.ts';

export interface PlaceWithShaking extends Place, LocalShaking {
  readonly kind: 'own' | 'named' | 'town';
}

export interface PlaceCandidates {
  /** The recipient's location. */
  readonly own?: Place | undefined;
  readonly named: readonly Place[];
  /** In order of preference. */
  readonly towns: readonly CandidateTown[];
}

interface CandidateTown extends Place {
  /** Population. */
  readonly people?: number;
}

export const MAX_PLACES_IN_MESSAGE = 5;
const SAME_PLACE_M = 5000;
/** In a large earthquake, towns this close to the recipient's location or a named place are omitted. */
const SUBURB_M = 20_000;
/** From this population on, the largest town of its area is a city: smaller places nearby do not stand in for it. */
export const CITY_PEOPLE = 100_000;
/** Towns are spread over the warned area, so that one city's suburbs do not fill the list. */
const TOWN_SPACING = { shareOfRadius: 0.2, minM: 10_000, maxM: 80_000 };

/**
 * The places to mention for an earthquake: the recipient's own, then named places, then towns, each group in order of
 * arrival. Only the own place is included without being warned. Empty for an alert without an estimate of shaking.
 */
export function selectPlacesToMention(
  evidence: ShakingEvidence,
  { own, named, towns }: PlaceCandidates,
  limit: number,
): readonly PlaceWithShaking[] {
  const { shaking } = evidence;
  if (shaking === undefined) return [];
  const estimate = (kind: PlaceWithShaking['kind'], { id, name, position }: Place): PlaceWithShaking[] => {
    const local = shakingAt(evidence, position);
    if (local === undefined || (kind !== 'own' && local.warnedIntensity < MIN_WARNING_INTENSITY)) return [];
    return [{ id, name, position, kind, ...local }];
  };

  const first = [
    ...(own === undefined ? [] : estimate('own', own)),
    ...named
      .filter((place) => own === undefined || place.name !== own.name || !isWithin(SAME_PLACE_M, place, own))
      .flatMap((place) => estimate('named', place))
      .sort(byArrival),
  ].slice(0, limit);

  const spacingM = townSpacingM(shaking);
  const suburbM = Math.min(SUBURB_M, spacingM / 2);
  const chosenTowns: PlaceWithShaking[] = [];
  for (const town of towns) {
    if (first.length + chosenTowns.length >= limit) break;
    const { people = 0 } = town;
    const isCity =
      people >= CITY_PEOPLE && !towns.some((other) => (other.people ?? 0) > people && isWithin(spacingM, other, town));
    const [fromFirstM, fromTownsM] = isCity ? [Math.min(SAME_PLACE_M, suburbM), SAME_PLACE_M] : [suburbM, spacingM];
    if (first.some((place) => place.name === town.name || isWithin(fromFirstM, place, town))) continue;
    if (first.some((place) => isSameTown(place, town))) continue;
    if (chosenTowns.some((place) => isWithin(fromTownsM, place, town))) continue;
    chosenTowns.push(...estimate('town', town));
  }
  return [...first, ...chosenTowns.sort(byArrival)];
}

/** The position after which an earthquake is named. It is the same in every version, so that titles do not change. */
export function earthquakeTitleAnchor({ anchor, warned }: ShakingEstimate): Position | undefined {
  return anchor ?? warned[0];
}

const isWithin = (radiusM: number, a: Place, b: Place): boolean => distanceM(a.position, b.position) < radiusM;

/** Without an origin there are no arrival times: strongest first. */
const byArrival = (a: PlaceWithShaking, b: PlaceWithShaking): number =>
  (a.arrivalUs ?? 0) - (b.arrivalUs ?? 0) || b.intensity - a.intensity;

function townSpacingM({ warned }: ShakingEstimate): number {
  const radiusM = Math.max(
    0,
    ...warned.map((footprint) => intensityClassRadiusM(footprint, MIN_WARNING_INTENSITY) ?? 0),
  );
  return Math.min(TOWN_SPACING.maxM, Math.max(TOWN_SPACING.minM, radiusM * TOWN_SPACING.shareOfRadius));
}
