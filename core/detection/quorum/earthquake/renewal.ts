/**
 * A renewal is an alert for strong shaking that returns during a known earthquake, whatever its source is. As in PLUM
 * (Kodera et al. 2018), it only passes on measured intensities: a magnitude would take the coda for the new source.
 */
import type { QuorumRule } from '../../rules/rule.ts';
import type { QuorumState } from '../quorum-state.ts';
import type { ShakingStation } from '../trigger.ts';
import type { DetectedEarthquake } from './detected-earthquake.ts';
import { eventsForStatus, hasArrived, isAfterSlowWave } from './explain.ts';
import { withStationMotion } from './measurement.ts';

/** Shaking that returns is announced again from this sustained intensity. */
const MIN_INTENSITY = 4;
/** Shaking counts as returning for this long after it began to rise. */
const RETURNING_US = 30e6;

const isReturningAt = ({ renewedUs = -Infinity }: ShakingStation, timeUs: number): boolean =>
  timeUs - renewedUs <= RETURNING_US;

/** Whether strong shaking has just returned to a station, after both `sinceUs` and the earthquake's S wave. */
export function hasShakingReturned(
  rule: QuorumRule,
  event: DetectedEarthquake,
  station: ShakingStation,
  sinceUs: number,
): boolean {
  const { trigger, untilUs, strong, renewedUs = -Infinity } = station;
  return (
    (strong?.intensity ?? 0) >= MIN_INTENSITY &&
    isReturningAt(station, untilUs) &&
    renewedUs > sinceUs &&
    isAfterSlowWave(rule, event, trigger.position, renewedUs)
  );
}

/** Whether the strong-motion quorum that this station completes is a renewal. */
export function startsRenewal(rule: QuorumRule, { events }: QuorumState, station: ShakingStation): boolean {
  const { trigger, untilUs } = station;
  return (
    isReturningAt(station, untilUs) &&
    eventsForStatus(rule, events, trigger.status).some((event) => hasArrived(rule, event, trigger.position, untilUs))
  );
}

/** Adds the intensity of a station whose shaking has returned to the latest renewal. */
export function withRenewedIntensity(rule: QuorumRule, state: QuorumState, station: ShakingStation): QuorumState {
  if (station.renewedUs === undefined) return state;
  const renewal = eventsForStatus(rule, state.events, station.trigger.status).findLast(({ isRenewal }) => isRenewal);
  if (renewal === undefined || !isReturningAt(station, renewal.raisedUs)) return state;
  const measured = withStationMotion(rule, renewal, station, false);
  if (measured === renewal) return state;
  return { ...state, events: state.events.map((event) => (event === renewal ? measured : event)) };
}
