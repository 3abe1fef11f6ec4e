/** Attributes a station's motion report to the earthquake that caused it. */
import { leastSeriousStatus } from '../../../alerts/alert.ts';
import { intensityClass, intensityOfMotion, MIN_WARNING_INTENSITY } from '../../../seismology/intensity.ts';
import { intensityAt } from '../../../seismology/shaking.ts';
import { maxPeakMotion, zeroPeakMotion } from '../../../seismology/motion.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { withEntry } from '../by-device.ts';
import type { ShakingStation, Trigger } from '../trigger.ts';
import {
  measurementOf,
  statusOfEarthquake,
  type DetectedEarthquake,
  type StationMeasurement,
} from './detected-earthquake.ts';
import { eventsForStatus, expectedAcceleration, GROWTH_GAIN, hasArrived, isPassing, isPlausible } from './explain.ts';

/** Bounds the state. The stations that shook most are retained. */
const MAX_MEASUREMENTS = 300;
/** Measurements per site or owner. Only one counts; the others are fallbacks in case that sensor tips over. */
const MAX_PER_SITE_OR_OWNER = 3;

/** Whether the earthquake is shaking the station now, and can account for how strongly. */
export function isShakenBy(
  rule: QuorumRule,
  event: DetectedEarthquake,
  { trigger: { position }, untilUs, recent }: ShakingStation,
): boolean {
  return isPassing(rule, event, position, untilUs) && isPlausible(rule, event, position, untilUs, recent.acceleration);
}

/** Motion that goes on growing without a jump has the same cause, and shows that its estimate is too small. */
export function isStillGrowing(event: DetectedEarthquake, { trigger, whole, recent }: ShakingStation): boolean {
  const known = measurementOf(event, trigger.device);
  if (known?.onset === undefined || whole.onsetUs > known.untilUs) return false;
  return recent.displacement > known.peak.displacement && recent.acceleration <= GROWTH_GAIN * known.peak.acceleration;
}

/**
 * The earthquake that shakes the station most. If none explains the motion, it is still measured shaking, and warns the
 * station's surroundings through the alert of the likeliest.
 */
export function findEventForMotion(
  rule: QuorumRule,
  events: readonly DetectedEarthquake[],
  station: ShakingStation,
): DetectedEarthquake | undefined {
  const { trigger, untilUs } = station;
  const possible = eventsForStatus(rule, events, trigger.status);
  if (possible.length < 2) return possible[0];
  const shaking = possible.filter((event) => isShakenBy(rule, event, station));
  const strength = (event: DetectedEarthquake): number => expectedAcceleration(rule, event, trigger.position, untilUs);
  return (shaking.length > 0 ? shaking : possible).reduce((best, event) =>
    strength(event) > strength(best) ? event : best,
  );
}

/** The report without the part of its burst that began as one of these earthquakes. */
export function withoutMotionOf(events: readonly DetectedEarthquake[], station: ShakingStation): ShakingStation {
  const isTaken = events.some(
    (event) => measurementOf(event, station.trigger.device)?.onset?.timeUs === station.whole.onsetUs,
  );
  return isTaken ? { ...station, whole: station } : station;
}

/** @param isOwn the earthquake caused the motion. Otherwise only its intensity is recorded. */
export function withStationMotion(
  rule: QuorumRule,
  event: DetectedEarthquake,
  station: ShakingStation,
  isOwn: boolean,
): DetectedEarthquake {
  const { measurements = [] } = event;
  const known = measurementOf(event, station.trigger.device);
  if (station.fault !== undefined)
    return known === undefined
      ? event
      : { ...event, measurements: measurements.filter((other) => other !== known), staleness: 1 };
  const intensity = Math.max(measuredIntensity(station, isOwn), known?.intensity ?? 0);
  if (!isOwn && (station.strong === undefined || intensity === known?.intensity)) return event;
  if (known === undefined && !hasRoomFor(rule, event, station.trigger)) return event;
  const { device, site, owner, position, status } = station.trigger;
  const { isFixed, recent, strong } = station;
  const motion: Pick<StationMeasurement, keyof ReturnType<typeof measure>> = isOwn
    ? measure(rule, event, known, station)
    : (known ?? { untilUs: station.untilUs, peak: zeroPeakMotion(), background: recent });
  const { onset, laterOnsetUs, resumedUs, untilUs, peak, peakUs, background } = motion;
  const isStrong = known?.isStrong === true || strong !== undefined;
  // One literal, because the results of a spread have many shapes, which slows down every scan of the measurements.
  const after = {
    device,
    site,
    owner,
    position,
    status,
    isFixed,
    onset,
    laterOnsetUs,
    resumedUs,
    untilUs,
    peak,
    peakUs,
    background,
    intensity,
    isStrong,
    isLowerBound: known?.isLowerBound ?? station.isLowerBound,
  };
  const hasRoom = known !== undefined || measurements.length < MAX_MEASUREMENTS;
  const weakest = hasRoom ? undefined : measurements.reduce((a, b) => (b.intensity <= a.intensity ? b : a));
  if (weakest !== undefined && weakest.intensity >= intensity) return event;
  const all = withEntry(weakest ? measurements.filter((other) => other !== weakest) : measurements, after);
  return { ...event, measurements: all, staleness: (event.staleness ?? 0) + stalenessAdded(event, known, after) };
}

/**
 * The abrupt peak of a nearby earthquake looks like an impact to the station, which leaves it out of its intensity. Within
 * a known earthquake it counts, for up to one class more, so that a knock still cannot add much.
 */
function measuredIntensity({ intensity, strong, peak }: ShakingStation, isOwn: boolean): number {
  const continuous = Math.max(intensity, strong?.intensity ?? 0);
  return isOwn
    ? Math.max(continuous, Math.min(continuous + 1, intensityOfMotion(peak.acceleration, peak.velocity)))
    : continuous;
}

/** A station's weight falls with the number of stations, unless it measures more than its place was warned of. */
function stalenessAdded(
  { measurements = [], shaking, posterior }: DetectedEarthquake,
  before: StationMeasurement | undefined,
  after: StationMeasurement,
): number {
  const warned = Math.max(MIN_WARNING_INTENSITY - 1, intensityAt(shaking?.warned ?? [], after.position));
  const isUnwarned = after.intensity > (before?.intensity ?? 0) && intensityClass(after.intensity) > warned;
  const growth = before === undefined ? 1 : Math.log(after.peak.displacement / before.peak.displacement) || 0;
  // Re-estimate 2, 4, 8 and 16 s after the onset: a flat peak rules out a longer rupture, except in a coda.
  const doublings = ({ untilUs, onset }: StationMeasurement): number =>
    [2e6, 4e6, 8e6, 16e6].filter((afterUs) => untilUs >= (onset?.timeUs ?? untilUs) + afterUs).length;
  const hasLasted = posterior?.mainshock === undefined && doublings(after) > doublings(before ?? after);
  const hasNewTiming =
    after.laterOnsetUs !== before?.laterOnsetUs || hasLasted || after.isLowerBound !== before?.isLowerBound;
  return Number(isUnwarned) + (Math.min(1, growth) + Number(hasNewTiming)) / (measurements.length + 1);
}

/** Devices that cannot influence the estimate must not evict those that can. */
function hasRoomFor(rule: QuorumRule, event: DetectedEarthquake, { site, owner, status }: Trigger): boolean {
  const alike = event.measurements?.filter(
    (other) => (site !== null && other.site === site) || (owner !== null && other.owner === owner),
  );
  const eventStatus = event.lastPublished.status ?? statusOfEarthquake(rule, event);
  return (alike?.length ?? 0) < MAX_PER_SITE_OR_OWNER && leastSeriousStatus(eventStatus, status) === eventStatus;
}

/** Motion that began before the earthquake's P wave is its background. */
function measure(
  rule: QuorumRule,
  event: DetectedEarthquake,
  known: StationMeasurement | undefined,
  station: ShakingStation,
) {
  const { trigger, untilUs, recent, whole } = station;
  const first = [whole, station].find(({ onsetUs }) => hasArrived(rule, event, trigger.position, onsetUs));
  const resumedUs = known?.resumedUs ?? (known?.onset === undefined ? station.resumedUs : undefined);
  const onset =
    known?.onset ??
    (first && resumedUs === undefined
      ? { timeUs: first.onsetUs, isSharp: first.isSharp, isInCoda: first === station && trigger.isInCoda === true }
      : undefined);
  const isLater = station.isSharp && station.resumedUs === undefined && station.onsetUs > (onset?.timeUs ?? Infinity);
  const peak = maxPeakMotion([first?.peak ?? recent, known?.peak ?? recent]);
  return {
    onset,
    resumedUs,
    untilUs,
    peak,
    laterOnsetUs: known?.laterOnsetUs ?? (isLater ? station.onsetUs : undefined),
    peakUs: recent.acceleration >= peak.acceleration ? untilUs : known?.peakUs,
    background: known?.background ?? first?.background ?? recent,
  };
}
