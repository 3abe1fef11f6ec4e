/** Attributes the motion reports of stations to the earthquakes that caused them. */
import { distanceM } from '../../../geo/position.ts';
import { largestPeaks } from '../../../seismology/motion.ts';
import type { QuorumRule } from '../../rule.ts';
import { centreOf, type Measurement, type QuorumEvent } from '../quorum-event.ts';
import type { MovingStation } from '../trigger.ts';
import { expectedAt, isPassing, isSinceFirstWave } from './wavefield.ts';

/** The nearest decide the magnitude; the limit bounds the state in a network of thousands. */
const MAX_MEASUREMENTS = 100;
/** An onset counts if the motion after it is this much above that before it. */
const MIN_ONSET_GAIN = 2;

/** The event whose waves are passing the station; of several, the one that shakes it most. */
export function eventOfMotion(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  { trigger: { position }, untilUs }: MovingStation,
): QuorumEvent | undefined {
  const passing = events.filter((event) => isPassing(rule, event, position, untilUs));
  return passing.length < 2 ? passing[0] : passing.sort((a, b) => expectedAt(b, position) - expectedAt(a, position))[0];
}

export function withMotion(rule: QuorumRule, event: QuorumEvent, station: MovingStation): QuorumEvent {
  const { measurements = [] } = event;
  const known = measurements.find(({ device }) => device === station.trigger.device);
  const others = measurements.filter((measurement) => measurement !== known);
  if (station.fault !== undefined) return known === undefined ? event : { ...event, measurements: others };
  const all = [...others, measure(rule, event, known, station)];
  if (all.length <= MAX_MEASUREMENTS) return { ...event, measurements: all };
  const awayM = ({ position }: Measurement): number => distanceM(centreOf(event), position);
  const farthest = all.reduce((most, measurement) => (awayM(measurement) > awayM(most) ? measurement : most));
  return { ...event, measurements: all.filter((measurement) => measurement !== farthest) };
}

function measure(
  rule: QuorumRule,
  event: QuorumEvent,
  known: Measurement | undefined,
  { trigger, isFixed, onsetUs, isSharp, untilUs, recent, peak, background, strong }: MovingStation,
): Measurement {
  const { device, site, owner, position, status } = trigger;
  // The peak of a burst that began earlier is another event's.
  const isOwnBurst = isSinceFirstWave(rule, event, position, onsetUs);
  const hasOnset = isOwnBurst && (isSharp || peak.acceleration >= MIN_ONSET_GAIN * background.acceleration);
  const onset = known?.onset ?? (hasOnset ? { timeUs: onsetUs, isSharp } : undefined);
  const isLater = hasOnset && isSharp && onset !== undefined && onsetUs > onset.timeUs;
  return {
    ...{ device, site, owner, position, status, isFixed, onset, untilUs },
    laterOnsetUs: known?.laterOnsetUs ?? (isLater ? onsetUs : undefined),
    peak: largestPeaks([isOwnBurst ? peak : recent, known?.peak ?? recent]),
    background: known?.background ?? (isOwnBurst ? background : recent),
    isStrong: known?.isStrong === true || strong !== undefined,
  };
}
