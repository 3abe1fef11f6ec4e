import type { Alert } from '../../../contracts/api/alerts.ts';
import { findWarnedPlaces } from '../../../control/alerting/places/alert-places.ts';
import { findNearestTown } from '../../../control/alerting/places/gazetteer.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import { shakingEndsWithinMs } from '../../../core/alerts/shaking-end.ts';
import { warnedIntensityInZones } from '../../../core/alerts/warned-area.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { TrackedAlertVersion } from '../../../core/notifications/tracked-alert.ts';
import { isWarningLate } from '../../../core/place-warning/assess.ts';
import { MAX_PLACES_IN_MESSAGE } from '../../../core/places/choose-places.ts';
import { localNameOfTown, normalisePlaceName, type Place } from '../../../core/places/place.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import {
  expectedFootprints,
  maxIntensityInArea,
  warnedRadiusM,
  type ShakingEvidence,
} from '../../../core/seismology/shaking.ts';
import { shakingEndsMs } from '../../../core/seismology/shaking-duration.ts';
import type { ZoneShape } from '../directory/registry-cache.ts';
import type { EarthquakeDetails, AffectedPlace } from '../messages/notification-details.ts';

/** Where a recipient is, and the named places that they may see. */
export interface RecipientLocation {
  /** A subscriber's location; undefined for other recipients. */
  readonly home: Position | undefined;
  readonly zones: readonly ZoneShape[];
  readonly named: readonly Place[];
}

const MAX_OWN_ZONES = 2;
/** A subscriber this close to a town or a named place is said to be in it. */
const IN_PLACE_M = 6000;

/** The recipient's zones to name in a message: the affected ones with the highest intensity. */
export function selectRecipientZones(
  { zones, evidence: { shaking } }: TrackedAlertVersion,
  own: ZoneScope,
): readonly string[] {
  if (own === null || shaking === undefined) return [];
  return own
    .map((id) => ({ id, intensity: warnedIntensityInZones(shaking, [id]) }))
    .filter(({ id, intensity }) => intensity >= MIN_WARNING_INTENSITY || zones.includes(id))
    .sort((a, b) => b.intensity - a.intensity)
    .slice(0, MAX_OWN_ZONES)
    .map(({ id }) => id);
}

/**
 * @param evidence already restricted to what the recipient may see
 * @param publishedMs when the version that warns this recipient was published
 */
export function buildEarthquakeDetails(
  raisedMs: number,
  evidence: ShakingEvidence,
  wave: Alert['wave'],
  { home, zones, named }: RecipientLocation,
  publishedMs = raisedMs,
): EarthquakeDetails {
  const { origin, shaking } = evidence;
  const speedMS = shaking?.s_wave_m_s ?? wave?.slow_m_s;
  const arrivalMs = (awayM: number): number | undefined =>
    origin && speedMS ? origin.time_us / 1000 + (Math.hypot(awayM, origin.depth_m) / speedMS) * 1000 : undefined;
  const endsMs = (fromMs: number | undefined): number | undefined =>
    origin && fromMs && shakingEndsMs(origin.time_us / 1000, fromMs, shaking?.magnitude);
  const isLate = (atMs: number | undefined): boolean => atMs !== undefined && isWarningLate(atMs, publishedMs);
  const footprints = shaking === undefined ? [] : expectedFootprints(shaking);
  /** An area has the intensity and the arrival time of its nearest point. */
  const ownPlace = (
    name: string | undefined,
    distanceToM: (from: Position) => number,
    farthestM = distanceToM,
  ): Omit<AffectedPlace, 'endsMs'> => {
    const intensity = footprints.length === 0 ? undefined : maxIntensityInArea(footprints, distanceToM);
    // Without a magnitude, the intensity is known only near the sites that measured shaking.
    const isKnown = shaking?.source !== undefined || (intensity ?? 0) >= MIN_WARNING_INTENSITY;
    return {
      name,
      isOwn: true,
      intensity: isKnown ? intensity : undefined,
      arrivalMs: origin && arrivalMs(distanceToM(origin)),
      isWarnedLate: isLate(origin && arrivalMs(farthestM(origin))),
    };
  };
  const homeName = home && nameHome(home, named);
  const own = [
    ...(home === undefined ? [] : [ownPlace(homeName, (from) => distanceM(from, home))]),
    ...zones.map(({ name, outline }) =>
      ownPlace(
        name,
        (from) => outline.distanceM(from),
        (from) => outline.reachM(from),
      ),
    ),
  ];
  const others = findWarnedPlaces(
    evidence,
    { own: home && { id: '', name: homeName ?? '', position: home }, named },
    MAX_PLACES_IN_MESSAGE,
  )
    .filter(
      (place) =>
        place.kind !== 'own' &&
        place.intensity >= MIN_WARNING_INTENSITY &&
        !own.some(({ name }) => name === place.name) &&
        !zones.some((zone) => isNamedAfter(zone, place)),
    )
    .map(({ name, intensity, arrivalUs }) => ({
      name,
      isOwn: false,
      intensity,
      arrivalMs: arrivalUs && arrivalUs / 1000,
      isWarnedLate: isLate(arrivalUs && arrivalUs / 1000),
    }));
  const reachM = origin && shaking?.warned.map((area) => distanceM(origin, area) + (warnedRadiusM(area) ?? 0));
  return {
    raisedMs,
    magnitude: shaking?.magnitude,
    peakIntensity: shaking?.source && maxIntensityInArea(footprints, () => 0),
    isEstimated: shaking !== undefined,
    isLocated: origin !== undefined,
    shakingEndsMs: endsMs(reachM && arrivalMs(Math.max(0, ...reachM))),
    ownShakingEndsMs:
      origin &&
      shakingEndsWithinMs(
        evidence,
        home === undefined ? zones.map(({ outline }) => outline.reachM(origin)) : [distanceM(origin, home)],
      ),
    places: [...own, ...others]
      .slice(0, MAX_PLACES_IN_MESSAGE)
      .map((place) => ({ ...place, endsMs: endsMs(place.arrivalMs) })),
  };
}

/** Detects duplicates such as the zone "Foggia city" and the town Foggia, which would get two estimates. */
const isNamedAfter = ({ name, outline }: ZoneShape, place: Place): boolean =>
  normalisePlaceName(name).includes(normalisePlaceName(place.name)) && outline.distanceM(place.position) < IN_PLACE_M;

function nameHome(home: Position, named: readonly Place[]): string | undefined {
  const awayM = ({ position }: Place): number => distanceM(home, position);
  const nearest = named.filter((place) => awayM(place) < IN_PLACE_M).sort((a, b) => awayM(a) - awayM(b));
  if (nearest[0] !== undefined) return nearest[0].name;
  const town = findNearestTown(home);
  return town !== undefined && awayM(town) < IN_PLACE_M ? localNameOfTown(town, named) : undefined;
}
