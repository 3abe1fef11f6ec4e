import {
  leastSeriousStatus,
  severitySchema,
  mostSeriousStatusWithQuorum,
  type CapStatus,
  type Evidence,
  type Severity,
} from '../../alerts/alert.ts';
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM, type Position } from '../../geo/position.ts';
import type { PeakGroundMotion } from '../../seismology/motion.ts';
import type { ShakingEstimate } from '../../seismology/shaking.ts';
import { MIN_STRONG_MOTION_SITES } from '../../seismology/strong-motion.ts';
import { peakIntensity } from '../../seismology/warned-area.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { estimateOrigin, type WaveArrival, type EventOrigin } from './origin.ts';
import {
  independentVoters,
  IndependentVoteCounter,
  type OnlineStation,
  type StationNetwork,
  type Trigger,
} from './trigger.ts';

/** An event on which enough stations agree. The field names are part of the checkpoint format. */
export interface QuorumEvent {
  /** The alert's subject: the id of the event's first trigger. */
  readonly subject: string;
  /** One trigger per device, sorted by onset. Without an origin, the first one at the time of raising stays first. */
  readonly members: readonly Trigger[];
  /** Triggers that have joined a large event and are waiting to be merged into `members` in a batch. */
  readonly pendingMembers?: readonly Trigger[] | undefined;
  readonly origin?: EventOrigin | undefined;
  /** Number of arrivals from which the origin was estimated. */
  readonly locatedFrom: number;
  /** When the alert was raised, Unix microseconds by the server's clock. */
  readonly raisedUs: number;
  /** Onset of the newest trigger of the event, including triggers in its coda. */
  readonly shookUs: number;
  /** Summary of the last published transition. */
  readonly told: LastPublishedEventState;
  /** The number of votes that was required, if it differs from `k`. */
  readonly required?: number | undefined;
  /** Set if strong motion raised the event: the status on which two of those sites agree. */
  readonly strongMotionStatus?: CapStatus | undefined;
  readonly measurements?: readonly StationMeasurement[] | undefined;
  /** The last published shaking estimate. */
  readonly shaking?: ShakingEstimate | undefined;
  /** Times of the motion reports at which shaking was last estimated and published. */
  readonly estimatedUs?: number | undefined;
  readonly publishedUs?: number | undefined;
}

/** One station's measurement of one earthquake. Times are Unix microseconds by the station's clock. */
export interface StationMeasurement extends Pick<Trigger, 'device' | 'site' | 'owner' | 'position' | 'status'> {
  readonly isFixed: boolean;
  /** Absent if the station was already moving when the earthquake reached it. */
  readonly onset?: { readonly timeUs: number; readonly isSharp: boolean } | undefined;
  /** The station's second sharp onset, usually the S wave. */
  readonly laterOnsetUs?: number | undefined;
  /** Set if the onset was lost in a gap in the station's data: the end of that gap. */
  readonly resumedUs?: number | undefined;
  readonly untilUs: number;
  readonly peak: PeakGroundMotion;
  readonly background: PeakGroundMotion;
  /** Highest intensity (MMI) of any second of continuous motion. */
  readonly intensity: number;
  /** The station has measured sustained strong motion. */
  readonly isStrong: boolean;
}

export interface LastPublishedEventState {
  readonly severity: Severity;
  readonly status?: CapStatus | undefined;
  readonly voters: number;
  readonly position: Position;
}

export interface QuorumTransition {
  readonly kind: 'raised' | 'updated' | 'cleared' | 'cancelled';
  readonly subject: string;
  readonly severity: Severity;
  /** The most serious status on which `k` votes agree, capped by the rule's status. */
  readonly status: CapStatus;
  /** Event time, Unix microseconds. */
  readonly atUs: number;
  readonly position: Position;
  /** Zones of the stations that voted. */
  readonly zones: readonly string[];
  readonly evidence: Evidence;
}

/** Seconds that a station is allowed for triggering after the wave arrives. */
const TRIGGER_DELAY_S = 1;
/** Standard deviation of a phase pick at a noisy site, in seconds. */
const ONSET_ERROR_S = 0.4;
/** Search radius for an origin, as a multiple of the rule's `within_m`. */
const REACH_FACTOR = 1.5;
const MAX_FIT_ERROR_M = 10_000;
const MAX_EVIDENCE_READINGS = 64;
/** The triggered fraction is computed within the radius that contains this share of the voters. */
const VOTER_QUANTILE = 0.8;

/** The epicentre, or the first member's position if there is no origin. */
export function eventCentreOf({ members, origin }: Pick<QuorumEvent, 'members' | 'origin'>): Position {
  const position = origin?.position ?? members[0]?.position;
  if (position === undefined) throw new Error('an event has members');
  return position;
}

/**
 * Estimates the origin from the voters' onsets.
 * @param later the voters' second onsets
 */
export function locateOrigin(
  rule: QuorumRule,
  voters: readonly Trigger[],
  network: StationNetwork,
  later: readonly WaveArrival[] = [],
): EventOrigin | undefined {
  const [first] = voters;
  if (rule.wave === undefined || first === undefined) return undefined;
  const reachM = rule.within_m * REACH_FACTOR;
  return estimateOrigin(
    [
      ...voters.map(({ position, onsetUs, isEmergent, isInCoda }): WaveArrival => ({
        position,
        timeUs: onsetUs,
        kind: isEmergent ? 'emergent' : isInCoda ? 'coda' : 'first',
      })),
      ...later,
    ],
    untriggeredStations(voters, network.onlineStations(first.position, reachM), network),
    { wave: rule.wave, arrivalErrorS: Math.hypot(ONSET_ERROR_S, rule.clock_uncertainty_s), reachM },
  );
}

/**
 * The online stations that have not triggered, one per site and owner and independent of the voters: a hundred quiet
 * devices of one owner count once.
 */
function untriggeredStations(
  voters: readonly Trigger[],
  stations: Iterable<OnlineStation>,
  { moving }: StationNetwork,
): readonly OnlineStation[] {
  const votes = new IndependentVoteCounter();
  for (const voter of voters) votes.add(voter);
  // A station that began to move with the others does not count as quiet, even if the motion was too weak to trigger
  // it.
  const hasBegun = ({ device }: OnlineStation): boolean =>
    moving?.get(device)?.resumedUs !== undefined ||
    (moving?.get(device)?.onsetUs ?? -Infinity) >= (voters[0]?.onsetUs ?? 0);
  return [...stations].filter((station) => votes.add(station) && !hasBegun(station));
}

/** Maximum residual of a trigger from its predicted arrival, in seconds. */
export function arrivalToleranceS(rule: QuorumRule, origin?: EventOrigin): number {
  const errorS = origin === undefined || rule.wave === undefined ? 0 : origin.errorM / rule.wave.fast_m_s;
  return rule.window_s + rule.clock_uncertainty_s + errorS;
}

/** Caps the origin's error for tests of fit, where a poorly located origin would otherwise explain any trigger. */
export function capLocationError(origin: EventOrigin): EventOrigin {
  return { ...origin, errorM: Math.min(origin.errorM, MAX_FIT_ERROR_M) };
}

/** The trigger's delay after the predicted fast and slow arrivals, in seconds. */
export function phaseResidualsS(
  rule: QuorumRule,
  origin: EventOrigin,
  { position, onsetUs }: Pick<Trigger, 'position' | 'onsetUs'>,
) {
  const { wave } = rule;
  const afterS = (onsetUs - origin.timeUs) / 1e6;
  if (wave === undefined) return { fastS: afterS, slowS: afterS };
  const slantM = Math.hypot(distanceM(origin.position, position), origin.depthM);
  return { fastS: afterS - slantM / wave.fast_m_s, slowS: afterS - slantM / wave.slow_m_s };
}

/**
 * Fraction of stations that triggered, among those no farther from the centre than most voters. Late or outlying voters
 * neither count nor widen the circle.
 */
export function triggeredFraction(
  rule: QuorumRule,
  voters: readonly Trigger[],
  origin: EventOrigin | undefined,
  network: StationNetwork,
): number {
  const centre = origin?.position ?? voters[0]?.position;
  if (centre === undefined) return 0;
  const onTime = voters.filter((voter) => origin === undefined || matchesPredictedArrival(rule, origin, voter));
  const distances = onTime.map(({ position }) => distanceM(centre, position)).sort((a, b) => a - b);
  const radiusM = distances[Math.ceil(VOTER_QUANTILE * distances.length) - 1] ?? 0;
  const triggered = distances.filter((distance) => distance <= radiusM).length;
  const untriggered = untriggeredStations(
    voters,
    stationsReached(rule, onTime, { centre, radiusM, origin }, network),
    network,
  );
  return triggered === 0 ? 0 : triggered / (triggered + untriggered.length);
}

/** Whether the onset matches the fast or the slow arrival, as opposed to the coda. */
export function matchesPredictedArrival(rule: QuorumRule, origin: EventOrigin, trigger: Trigger): boolean {
  const { fastS, slowS } = phaseResidualsS(rule, origin, trigger);
  const withinS = arrivalToleranceS(rule, origin);
  return Math.abs(fastS) <= withinS || Math.abs(slowS) <= withinS;
}

interface Circle {
  readonly centre: Position;
  readonly radiusM: number;
  readonly origin: EventOrigin | undefined;
}

function* stationsReached(
  rule: QuorumRule,
  voters: readonly Trigger[],
  { centre, radiusM, origin }: Circle,
  network: StationNetwork,
): Generator<OnlineStation> {
  const lastUs = Math.max(...voters.map(({ onsetUs }) => onsetUs));
  for (const station of network.onlineStations(centre, radiusM)) {
    const observedS =
      origin === undefined
        ? (station.heardUntilUs - lastUs) / 1e6
        : phaseResidualsS(rule, origin, { position: station.position, onsetUs: station.heardUntilUs }).fastS;
    if (observedS >= TRIGGER_DELAY_S) yield station;
  }
}

/**
 * Severity by the peak that half of `k` voters, and at least two, have reached, so that no single station decides it.
 */
export function severityOfPeaks(rule: QuorumRule, voters: readonly Trigger[]): Severity {
  const peaks = voters.map((voter) => peakOf(rule, voter)).sort((a, b) => b - a);
  const peak = peaks[Math.max(2, Math.ceil(rule.k / 2)) - 1] ?? 0;
  const reached = [...rule.levels].sort((a, b) => b.peak - a.peak).find((level) => peak >= level.peak);
  return reached?.severity ?? rule.severity;
}

/**
 * Severity by expected intensity if the rule has intensity levels, otherwise by peak. An earthquake's severity never
 * decreases.
 */
export function severityOfEvent(rule: QuorumRule, { members, shaking, told }: DescribedEvent): Severity {
  const intensity = peakIntensity(shaking?.warned ?? []);
  const levels = rule.intensity_levels?.toSorted((a, b) => b.intensity - a.intensity);
  const severity =
    shaking === undefined || levels === undefined
      ? severityOfPeaks(rule, independentVoters(members))
      : (levels.find((level) => intensity >= level.intensity)?.severity ?? rule.severity);
  if (told === undefined || told.voters === 0 || !isEarthquakeRule(rule)) return severity;
  return severitySchema.options.find((worst) => worst === severity || worst === told.severity) ?? severity;
}

/** The status on which `k` votes or two strong-motion sites agree, capped by the rule's status. */
export function eventStatusOf(rule: QuorumRule, { members, strongMotionStatus = 'Test' }: DescribedEvent): CapStatus {
  const byVotes = mostSeriousStatusWithQuorum(
    independentVoters(members).map(({ status }) => status),
    rule.k,
  );
  return leastSeriousStatus(rule.status, mostSeriousStatusWithQuorum([byVotes, strongMotionStatus], 1));
}

type DescribedEvent = Pick<QuorumEvent, 'subject' | 'members'> & Partial<QuorumEvent>;

/**
 * Prefers the measured peak: a trigger's own peak is updated only in large steps, and may include the next earthquake.
 */
function withMeasuredPeak(voter: Trigger, { measurements }: DescribedEvent): Trigger {
  const peak = measurements?.find(({ device }) => device === voter.device)?.peak.acceleration;
  return peak === undefined ? voter : { ...voter, peak, unit: 'm/s2', isChange: true };
}

/** The trigger's peak in the rule's unit. */
function peakOf({ unit }: QuorumRule, { peak, unit: given, isChange }: Trigger): number {
  const converter = unit === undefined || given === undefined ? undefined : converterBetween(given, unit);
  return converter === undefined ? peak : converter[isChange === true ? 'scale' : 'convert'](peak);
}

export function buildQuorumTransition(
  rule: QuorumRule,
  event: DescribedEvent,
  kind: QuorumTransition['kind'],
  fraction: number,
): QuorumTransition {
  const { subject, members, origin, shaking, strongMotionStatus, required = rule.k } = event;
  const voters = independentVoters(members);
  const [first] = voters;
  if (first === undefined) throw new Error(`${subject} has no voters`);
  return {
    kind,
    subject,
    severity: severityOfEvent(rule, event),
    status: eventStatusOf(rule, event),
    atUs: origin?.timeUs ?? first.onsetUs,
    position: origin?.position ?? first.position,
    zones: [...new Set(voters.flatMap(({ zones }) => zones))].sort(),
    evidence: {
      rule_version: rule.version,
      limit: strongMotionStatus === undefined ? required : MIN_STRONG_MOTION_SITES,
      measure: voters.length,
      fraction,
      ...(origin !== undefined && {
        origin: {
          lat: origin.position.lat,
          lon: origin.position.lon,
          depth_m: Math.round(origin.depthM),
          time_us: origin.timeUs,
          error_m: Math.round(origin.errorM),
        },
      }),
      ...(shaking !== undefined && { shaking }),
      ...(rule.unit !== undefined && { unit: rule.unit }),
      readings: voters.slice(0, MAX_EVIDENCE_READINGS).map((voter) => ({
        device: voter.device,
        metric: voter.metric,
        time_us: voter.onsetUs,
        value: peakOf(rule, withMeasuredPeak(voter, event)),
      })),
    },
  };
}
