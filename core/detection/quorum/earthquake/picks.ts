/** A pick is a timed onset at one station, by its trigger rule or by its motion monitor. */
import type { QuorumRule } from '../../rules/rule.ts';
import { adaptQuorumToOnlineStations } from '../adapt.ts';
import { fitByArrival, joinEvents, updateTriggerPeak } from '../join-event.ts';
import { isQuarantined } from '../quarantine.ts';
import type { QuorumState } from '../quorum-state.ts';
import {
  SAME_ARRIVAL_US,
  type ShakingStation,
  type StationNetwork,
  type Trigger,
  type TriggerMessage,
} from '../trigger.ts';
import { addVote } from '../votes.ts';
import { MAX_TRIGGER_DELAY_S } from '../window.ts';
import { expectsAftershocks } from './aftershock-areas.ts';
import type { DetectedEarthquake } from './detected-earthquake.ts';
import { eventsForStatus, EXPLAINING_RATE, triggerRate } from './explain.ts';

/** Open picks per station: the P wave, the S wave and one before them. */
const MAX_OPEN_PER_STATION = 3;

/** A trigger message, with the station's motion if it reports any. */
export interface StationReport extends Pick<TriggerMessage, 'kind' | 'trigger'> {
  readonly station: ShakingStation | undefined;
}

/** The field precedes the spread, so that all such picks share one hidden class. */
export const asCodaOf = (subject: string, { codaOf: _, ...pick }: Trigger): Trigger => ({ codaOf: subject, ...pick });

/** Open picks before this time are from an earlier arrival at the station, maybe minutes ago. */
const arrivalSinceUs = ({ trigger, station }: StationReport): number =>
  station === undefined ? -Infinity : Math.min(trigger.onsetUs, station.onsetUs) - SAME_ARRIVAL_US;

/** Only the rule's own triggers count towards quarantine, because the motion monitor's picks largely repeat them. */
export function addPicks(
  rule: QuorumRule,
  before: QuorumState,
  report: StationReport,
  network: StationNetwork,
  nowUs: number,
): QuorumState {
  const { kind, trigger, station } = report;
  // The rule and the motion monitor may each pick the same arrival.
  const repeatUs = network.moving?.has(trigger.device) === true ? SAME_ARRIVAL_US : 0;
  const add = (state: QuorumState, pick: Trigger, isExcused: boolean): QuorumState =>
    addVote(rule, state, pick, nowUs, { isExcused, repeatUs, maxPerDevice: MAX_OPEN_PER_STATION });
  let state = before;
  if (kind === 'updated') state = updateTriggerPeak(state, trigger, arrivalSinceUs(report));
  if (kind === 'raised') state = add(state, trigger, expectsAftershocks(state, trigger.position));
  if (station?.isPick !== true || isQuarantined(rule.quarantine, state.falseTriggers, trigger.device, nowUs))
    return state;
  return add(state, station.trigger, true);
}

/**
 * Assigns the open picks to the known earthquakes that explain them. A pick whose motion is measured also stays open,
 * because it may yet turn out to be the next earthquake.
 */
export function associatePicks(
  rule: QuorumRule,
  before: QuorumState,
  { trigger, station }: StationReport,
  network: StationNetwork,
): QuorumState {
  const latest = before.events.at(-1)?.subject;
  if (latest === undefined) return before;
  // Without amplitudes, the locally adapted window separates a new earthquake from a second one nearby.
  const local = station === undefined ? adaptQuorumToOnlineStations(rule, trigger.position, network) : rule;
  const isMeasured = ({ device }: Trigger): boolean => network.moving?.has(device) === true;
  const fitOf = (event: DetectedEarthquake, pick: Trigger): number => {
    if (pick.codaOf === latest || eventsForStatus(rule, [event], pick.status).length === 0) return 0;
    if (event.measurements === undefined || !isMeasured(pick))
      return fitByArrival(local, event, pick, event.strongMotionStatus !== undefined);
    const rate = triggerRate(local, event, pick, network);
    return rate >= EXPLAINING_RATE ? rate : 0;
  };
  return joinEvents(rule, before, fitOf, (pick) => (isMeasured(pick) ? [asCodaOf(latest, pick)] : []));
}

/** The station's open pick, if it is new or its motion has grown, so that it may now complete a quorum. */
export function pickToWeigh(
  { open }: QuorumState,
  report: StationReport,
  isNew: boolean,
  nowUs: number,
): Trigger | undefined {
  const { trigger, station } = report;
  const hasGrown = station !== undefined && station.recent.acceleration >= station.peak.acceleration;
  const pick = isNew || hasGrown ? open.findLast(({ device }) => device === trigger.device) : undefined;
  if (pick === undefined) return undefined;
  const isCurrent =
    station === undefined
      ? pick.onsetUs === trigger.onsetUs
      : pick.onsetUs >= arrivalSinceUs(report) && (isNew || pick.onsetUs >= nowUs - MAX_TRIGGER_DELAY_S * 1e6);
  return isCurrent ? pick : undefined;
}
