import { findWarnedPlaces } from '../../../../control/alerting/places/alert-places.ts';
import { findNearestTown } from '../../../../control/alerting/places/gazetteer.ts';
import type { ZoneScope } from '../../../../control/zone-scope.ts';
import { distanceM, type Position } from '../../../../core/geo/position.ts';
import { inZones, selectRecipientZones } from '../../../../core/notifications/earthquake/alert-warning.ts';
import type { NotificationReason } from '../../../../core/notifications/delivery.ts';
import type { TrackedAlertVersion } from '../../../../core/notifications/tracked-alert.ts';
import {
  assess,
  atPoint,
  intensityOf,
  latestPossibleEndMs,
  type WarnedArea,
} from '../../../../core/place-warning/assess.ts';
import { decide, DRILL_CLASS, isOngoing, NOT_TOLD, TOLD_LEVEL } from '../../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../../core/place-warning/earthquake.ts';
import { MAX_PLACES_IN_MESSAGE } from '../../../../core/places/choose-places.ts';
import { localNameOfTown, normalisePlaceName, type Place } from '../../../../core/places/place.ts';
import type { ZoneShape } from '../../directory/registry-cache.ts';
import type { EarthquakeDetails, AffectedPlace } from '../../messages/earthquake/details.ts';

/** Where a recipient is, and the named places that they may see. */
export interface RecipientLocation {
  /** A subscriber's location; undefined for other recipients. */
  readonly home: Position | undefined;
  readonly zones: readonly ZoneShape[];
  /** True if the earthquake affects more of the recipient's zones than `zones` has. */
  readonly hasMoreZones?: boolean;
  readonly named: readonly Place[];
}

const MAX_OWN_ZONES = 2;
/** A subscriber this close to a town or a named place is said to be in it. */
const IN_PLACE_M = 6000;

/** The recipient's zones to name in a message. */
export const selectNamedZones = (version: TrackedAlertVersion, own: ZoneScope): readonly string[] =>
  selectRecipientZones(version, own).slice(0, MAX_OWN_ZONES);

/** The message is already planned, so its reason stands in for what the recipient was told. */
const FIRST_REASONS: readonly NotificationReason[] = ['raised', 'missed', 'escalation'];

export function buildEarthquakeDetails(
  earthquake: Earthquake,
  { home, zones, hasMoreZones = false, named }: RecipientLocation,
  reason: NotificationReason,
  nowMs: number,
): EarthquakeDetails {
  const { origin, shaking, end } = earthquake;
  const isFirst = FIRST_REASONS.includes(reason);
  const told = isFirst ? NOT_TOLD : { level: TOLD_LEVEL.unknown };
  const warn = (area: WarnedArea | undefined) => {
    const exposure = assess(earthquake, area);
    const warning = decide(exposure, told, 'routed', nowMs);
    return { warning, intensity: end === undefined || isOngoing(warning) ? intensityOf(exposure) : exposure.estimate };
  };
  const homeName = home && nameHome(home, named);
  const own: readonly AffectedPlace[] = [
    ...(home === undefined ? [] : [{ name: homeName, isOwn: true, ...warn(atPoint(home)) }]),
    ...zones.map(({ name, outline }) => ({ name, isOwn: true, ...warn(inZones([outline])) })),
  ];
  const others = findWarnedPlaces(
    earthquake,
    { own: home && { id: '', name: homeName ?? '', position: home }, named },
    MAX_PLACES_IN_MESSAGE,
  )
    .filter(
      (place) =>
        place.kind !== 'own' &&
        (earthquake.purpose !== 'drill' || place.warnedIntensity >= DRILL_CLASS) &&
        !own.some(({ name }) => name === place.name) &&
        !zones.some((zone) => isNamedAfter(zone, place)),
    )
    .map(({ name, position }) => ({ name, isOwn: false, ...warn(atPoint(position)) }));
  const ownArea = home ? atPoint(home) : inZones(zones.map(({ outline }) => outline));
  const whole = warn(ownArea).warning;
  // One instruction serves all of a recipient's zones, so keep the order to take cover if some were not assessed.
  const isNews = whole.isNews && !hasMoreZones;
  const warning = { ...whole, isNews };
  return {
    raisedMs: earthquake.raisedMs ?? earthquake.publishedMs,
    magnitude: shaking?.magnitude,
    magnitudeRange: shaking?.magnitude_range,
    isEstimated: shaking !== undefined,
    isLocated: origin !== undefined,
    isFirst,
    warning,
    lastEndsMs: Math.max(warning.endsMs, warn(undefined).warning.endsMs),
    surelyOverMs: Math.max(warning.endsMs, latestPossibleEndMs(earthquake, hasMoreZones ? undefined : ownArea)),
    places: [...own, ...others]
      .slice(0, MAX_PLACES_IN_MESSAGE)
      .map((place) => ({ ...place, warning: { ...place.warning, isNews: isNews && place.isOwn } })),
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
