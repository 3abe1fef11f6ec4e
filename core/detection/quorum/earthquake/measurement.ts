/** Attributes the motion reports of stations to the earthquakes that caused them. */
import { leastSeriousStatus } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { maxPeakMotion } from '../../../seismology/motion.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { eventCentreOf, eventStatusOf, type StationMeasurement, type QuorumEvent } from '../quorum-event.ts';
import type { ShakingStation, Trigger } from '../trigger.ts';
import {
  filterEventsByDeviceStatus,
  expectedIntensityAt,
  areWavesPassing,
  isSeismicPhaseOf,
  hasPWaveArrived,
  isMotionTooStrongForEvent,
  couldCauseOnset,
} from './wavefield.ts';

/** Bounds the state in a network of thousands. The nearest stations are retained, because they decide the magnitude. */
const MAX_MEASUREMENTS = 100;
/** Measurements per site or owner. Only one counts; the others are fallbacks in case that sensor tips over. */
const MAX_PER_SITE_OR_OWNER = 3;
/** An emergent onset counts if the motion after it is this many times the background. */
const MIN_ONSET_GAIN = 2;

/** The event whose waves are passing the station. If there are several, the one with the highest expected intensity. */
export function findEventForMotion(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  { trigger: { position, status }, untilUs, recent }: ShakingStation,
): QuorumEvent | undefined {
  const passing = filterEventsByDeviceStatus(rule, events, status).filter(
    (event) =>
      areWavesPassing(rule, event, position, untilUs) &&
      !isMotionTooStrongForEvent(rule, event, { position, onsetUs: untilUs, peak: recent.acceleration }),
  );
  return passing.length < 2
    ? passing[0]
    : passing.sort((a, b) => expectedIntensityAt(b, position) - expectedIntensityAt(a, position))[0];
}

/** @param earlier the active events that were raised before this one */
export function withStationMotion(
  rule: QuorumRule,
  event: QuorumEvent,
  earlier: readonly QuorumEvent[],
  station: ShakingStation,
): QuorumEvent {
  const { measurements = [] } = event;
  const known = measurements.find(({ device }) => device === station.trigger.device);
  const others = measurements.filter((measurement) => measurement !== known);
  if (station.fault !== undefined) return known === undefined ? event : { ...event, measurements: others };
  if (known === undefined && !hasRoomFor(rule, event, station.trigger)) return event;
  const all = [...others, measure(rule, event, earlier, known, station)];
  if (all.length <= MAX_MEASUREMENTS) return { ...event, measurements: all };
  const awayM = ({ position }: StationMeasurement): number => distanceM(eventCentreOf(event), position);
  const farthest = all.reduce((best, measurement) => (awayM(measurement) > awayM(best) ? measurement : best));
  return { ...event, measurements: all.filter((measurement) => measurement !== farthest) };
}

/** Devices that cannot influence the estimate must not evict those that can. */
function hasRoomFor(rule: QuorumRule, event: QuorumEvent, { site, owner, status }: Trigger): boolean {
  const alike = event.measurements?.filter(
    (other) => (site !== null && other.site === site) || (owner !== null && other.owner === owner),
  );
  const eventStatus = event.told.status ?? eventStatusOf(rule, event);
  return (alike?.length ?? 0) < MAX_PER_SITE_OR_OWNER && leastSeriousStatus(eventStatus, status) === eventStatus;
}

function measure(
  rule: QuorumRule,
  event: QuorumEvent,
  earlier: readonly QuorumEvent[],
  known: StationMeasurement | undefined,
  station: ShakingStation,
): StationMeasurement {
  const { trigger, isFixed, untilUs, recent, whole, strong } = station;
  const { device, site, owner, position, status } = trigger;
  // An onset that an earlier earthquake may have caused is attributed to this one only if it fits its P or S wave.
  const fits = (timeUs: number): boolean =>
    event.origin !== undefined && isSeismicPhaseOf(rule, event, { ...trigger, onsetUs: timeUs, isInCoda: true });
  const isOwn = (timeUs: number): boolean =>
    hasPWaveArrived(rule, event, position, timeUs) &&
    (fits(timeUs) || !earlier.some((other) => couldCauseOnset(rule, other, position, timeUs)));
  const isOwnWhole = isOwn(whole.onsetUs);
  const isOwnLatest = isOwnWhole || (isOwn(station.onsetUs) && isSeismicPhaseOf(rule, event, trigger));
  const first = isOwnWhole ? whole : isOwnLatest ? station : undefined;
  const resumedUs = known?.resumedUs ?? (known?.onset === undefined ? station.resumedUs : undefined);
  const hasOnset =
    resumedUs === undefined &&
    first !== undefined &&
    (first.isSharp || first.peak.acceleration >= MIN_ONSET_GAIN * first.background.acceleration);
  const onset = known?.onset ?? (hasOnset ? { timeUs: first.onsetUs, isSharp: first.isSharp } : undefined);
  const isTimed = station.isSharp && station.resumedUs === undefined;
  const isLater = isOwnLatest && isTimed && onset !== undefined && station.onsetUs > onset.timeUs;
  return {
    ...{ device, site, owner, position, status, isFixed, onset, resumedUs, untilUs },
    laterOnsetUs: known?.laterOnsetUs ?? (isLater ? station.onsetUs : undefined),
    peak: maxPeakMotion([first?.peak ?? recent, known?.peak ?? recent]),
    background: known?.background ?? first?.background ?? recent,
    intensity: Math.max(station.intensity, strong?.intensity ?? 0, known?.intensity ?? 0),
    isStrong: known?.isStrong === true || strong !== undefined,
  };
}
