import {
  leastSeriousStatus,
  severitySchema,
  quorumStatus,
  type CapStatus,
  type Evidence,
  type Severity,
} from '../../alerts/alert.ts';
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM, type Position } from '../../geo/position.ts';
import type { Peaks } from '../../seismology/motion.ts';
import type { Shaking } from '../../seismology/shaking.ts';
import { STRONG_SITES } from '../../seismology/strong-motion.ts';
import { peakIntensity } from '../../seismology/warned-area.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { estimateOrigin, type Arrival, type Origin } from './origin.ts';
import { votersAmong, Votes, type Listener, type Network, type Trigger } from './trigger.ts';

/** Something that enough devices have noticed. */
export interface QuorumEvent {
  /** Id of its first trigger. */
  readonly subject: string;
  /** One of each device, by onset; without an origin, the one that was first when it was raised stays first. */
  readonly members: readonly Trigger[];
  /** Have joined an event of many members, and are merged into them in batches. */
  readonly pendingMembers?: readonly Trigger[] | undefined;
  readonly origin?: Origin | undefined;
  /** Arrivals that the origin was estimated from. */
  readonly locatedFrom: number;
  /** By the platform's clock, Unix microseconds. */
  readonly raisedUs: number;
  /** Onset of the newest trigger around, also of what shakes on behind the wave. */
  readonly shookUs: number;
  /** What the last transition said. */
  readonly told: Told;
  /** The number of votes that was required, if it differs from `k`. */
  readonly required?: number | undefined;
  /** Set if strong motion raised it: the status that two of those sites agree on. */
  readonly strongMotionStatus?: CapStatus | undefined;
  readonly measurements?: readonly Measurement[] | undefined;
  /** As last published. */
  readonly shaking?: Shaking | undefined;
  /** Times of the reports at which the shaking was last estimated and published. */
  readonly estimatedUs?: number | undefined;
  readonly publishedUs?: number | undefined;
}

/** What one station has measured of one earthquake. Times are Unix microseconds by its clock. */
export interface Measurement extends Pick<Trigger, 'device' | 'site' | 'owner' | 'position' | 'status'> {
  readonly isFixed: boolean;
  /** Absent if the station was already moving when the earthquake reached it. */
  readonly onset?: { readonly timeUs: number; readonly isSharp: boolean } | undefined;
  /** Its second sharp onset, usually the S wave. */
  readonly laterOnsetUs?: number | undefined;
  readonly untilUs: number;
  readonly peak: Peaks;
  readonly background: Peaks;
  /** The highest of a second of continuous motion (MMI). */
  readonly intensity: number;
  /** It has measured sustained strong motion. */
  readonly isStrong: boolean;
}

export interface Told {
  readonly severity: Severity;
  readonly status?: CapStatus | undefined;
  readonly voters: number;
  readonly position: Position;
}

export interface QuorumTransition {
  readonly kind: 'raised' | 'updated' | 'cleared' | 'cancelled';
  readonly subject: string;
  readonly severity: Severity;
  /** That k of the votes are agreed on, and no more serious than the rule. */
  readonly status: CapStatus;
  /** Event time, Unix microseconds. */
  readonly atUs: number;
  readonly position: Position;
  /** Of the devices that convinced it. */
  readonly zones: readonly string[];
  readonly evidence: Evidence;
}

/** A device is given this long after the wave to trigger, in seconds. */
const TO_TRIGGER_S = 1;
/** Standard deviation of the onset of a phase in a noisy place, in seconds. */
const ONSET_ERROR_S = 0.4;
/** How far beyond the outermost votes an origin is looked for. */
const REACH_FACTOR = 1.5;
const MAX_FIT_ERROR_M = 10_000;
const MOST_EVIDENCE = 64;
/** Of the voters, by distance. */
const MOST_VOTERS = 0.8;

/** The epicentre, or without an origin the first member's position. */
export function centreOf({ members, origin }: Pick<QuorumEvent, 'members' | 'origin'>): Position {
  const position = origin?.position ?? members[0]?.position;
  if (position === undefined) throw new Error('an event has members');
  return position;
}

/** @param later second onsets of the voters */
export function locate(
  rule: QuorumRule,
  voters: readonly Trigger[],
  network: Network,
  later: readonly Arrival[] = [],
): Origin | undefined {
  const [first] = voters;
  if (rule.wave === undefined || first === undefined) return undefined;
  const reachM = rule.within_m * REACH_FACTOR;
  return estimateOrigin(
    [
      ...voters.map(({ position, onsetUs, isEmergent, isInCoda }): Arrival => ({
        position,
        timeUs: onsetUs,
        kind: isEmergent ? 'emergent' : isInCoda ? 'coda' : 'first',
      })),
      ...later,
    ],
    silentAround(voters, network.listeners(first.position, reachM), network),
    { wave: rule.wave, arrivalErrorS: Math.hypot(ONSET_ERROR_S, rule.clock_uncertainty_s), reachM },
  );
}

/** Once per site and owner, and nobody who has voted: a hundred silent devices of one owner are no evidence either. */
function silentAround(
  voters: readonly Trigger[],
  listeners: Iterable<Listener>,
  { moving }: Network,
): readonly Listener[] {
  const votes = new Votes();
  for (const voter of voters) votes.take(voter);
  // A station that began to move with the others is not silent, even if too gently to trigger.
  const hasBegun = ({ device }: Listener): boolean =>
    (moving?.get(device)?.onsetUs ?? -Infinity) >= (voters[0]?.onsetUs ?? 0);
  return [...listeners].filter((listener) => votes.take(listener) && !hasBegun(listener));
}

/** How much earlier or later than its wave a trigger may be, in seconds. */
export function toleranceS(rule: QuorumRule, origin?: Origin): number {
  const errorS = origin === undefined || rule.wave === undefined ? 0 : origin.errorM / rule.wave.fast_m_s;
  return rule.window_s + rule.clock_uncertainty_s + errorS;
}

/** For tests of fit: an origin that is known badly would otherwise explain anything. */
export function withBoundedError(origin: Origin): Origin {
  return { ...origin, errorM: Math.min(origin.errorM, MAX_FIT_ERROR_M) };
}

/** Seconds after the fast and the slow wave. */
export function delaysS(
  rule: QuorumRule,
  origin: Origin,
  { position, onsetUs }: Pick<Trigger, 'position' | 'onsetUs'>,
) {
  const { wave } = rule;
  const afterS = (onsetUs - origin.timeUs) / 1e6;
  if (wave === undefined) return { fastS: afterS, slowS: afterS };
  const slantM = Math.hypot(distanceM(origin.position, position), origin.depthM);
  return { fastS: afterS - slantM / wave.fast_m_s, slowS: afterS - slantM / wave.slow_m_s };
}

/**
 * Part of the devices that should have heard it which has: of those no farther off than most voters. One that came late or
 * stands far out neither counts nor widens the circle.
 */
export function heardBy(
  rule: QuorumRule,
  voters: readonly Trigger[],
  origin: Origin | undefined,
  network: Network,
): number {
  const centre = origin?.position ?? voters[0]?.position;
  if (centre === undefined) return 0;
  const onTime = voters.filter((voter) => origin === undefined || isOnTime(rule, origin, voter));
  const distances = onTime.map(({ position }) => distanceM(centre, position)).sort((a, b) => a - b);
  const radiusM = distances[Math.ceil(MOST_VOTERS * distances.length) - 1] ?? 0;
  const heard = distances.filter((distance) => distance <= radiusM).length;
  const silent = silentAround(voters, shouldHaveHeard(rule, onTime, { centre, radiusM, origin }, network), network);
  return heard === 0 ? 0 : heard / (heard + silent.length);
}

/** Whether its onset is one of the wave, and not of what shakes on behind it. */
export function isOnTime(rule: QuorumRule, origin: Origin, trigger: Trigger): boolean {
  const { fastS, slowS } = delaysS(rule, origin, trigger);
  const withinS = toleranceS(rule, origin);
  return Math.abs(fastS) <= withinS || Math.abs(slowS) <= withinS;
}

interface Circle {
  readonly centre: Position;
  readonly radiusM: number;
  readonly origin: Origin | undefined;
}

function* shouldHaveHeard(
  rule: QuorumRule,
  voters: readonly Trigger[],
  { centre, radiusM, origin }: Circle,
  network: Network,
): Generator<Listener> {
  const lastUs = Math.max(...voters.map(({ onsetUs }) => onsetUs));
  for (const listener of network.listeners(centre, radiusM)) {
    const heardS =
      origin === undefined
        ? (listener.heardUntilUs - lastUs) / 1e6
        : delaysS(rule, origin, { position: listener.position, onsetUs: listener.heardUntilUs }).fastS;
    if (heardS >= TO_TRIGGER_S) yield listener;
  }
}

/** By what half of k voters have reached, and two at least: no single one decides it. */
export function severityOf(rule: QuorumRule, voters: readonly Trigger[]): Severity {
  const peaks = voters.map((voter) => peakOf(rule, voter)).sort((a, b) => b - a);
  const peak = peaks[Math.max(2, Math.ceil(rule.k / 2)) - 1] ?? 0;
  const reached = [...rule.levels].sort((a, b) => b.peak - a.peak).find((level) => peak >= level.peak);
  return reached?.severity ?? rule.severity;
}

/** By the expected intensity where the rule has levels for it. An earthquake's never falls. */
export function severityOfEvent(rule: QuorumRule, { members, shaking, told }: DescribedEvent): Severity {
  const intensity = peakIntensity(shaking?.warned ?? []);
  const levels = rule.intensity_levels?.toSorted((a, b) => b.intensity - a.intensity);
  const severity =
    shaking === undefined || levels === undefined
      ? severityOf(rule, votersAmong(members))
      : (levels.find((level) => intensity >= level.intensity)?.severity ?? rule.severity);
  if (told === undefined || told.voters === 0 || !isEarthquakeRule(rule)) return severity;
  return severitySchema.options.find((worst) => worst === severity || worst === told.severity) ?? severity;
}

/** What k votes or two sites with strong motion agree on, and no more serious than the rule. */
export function statusOf(rule: QuorumRule, { members, strongMotionStatus = 'Test' }: DescribedEvent): CapStatus {
  const byVotes = quorumStatus(
    votersAmong(members).map(({ status }) => status),
    rule.k,
  );
  return leastSeriousStatus(rule.status, quorumStatus([byVotes, strongMotionStatus], 1));
}

type DescribedEvent = Pick<QuorumEvent, 'subject' | 'members'> & Partial<QuorumEvent>;

/** A trigger's own peak is updated only in large steps, and may include the next earthquake. */
function withMeasuredPeak(voter: Trigger, { measurements }: DescribedEvent): Trigger {
  const peak = measurements?.find(({ device }) => device === voter.device)?.peak.acceleration;
  return peak === undefined ? voter : { ...voter, peak, unit: 'm/s2', isChange: true };
}

/** In the unit of the rule. */
function peakOf({ unit }: QuorumRule, { peak, unit: given, isChange }: Trigger): number {
  const converter = unit === undefined || given === undefined ? undefined : converterBetween(given, unit);
  return converter === undefined ? peak : converter[isChange === true ? 'scale' : 'convert'](peak);
}

export function describe(
  rule: QuorumRule,
  event: DescribedEvent,
  kind: QuorumTransition['kind'],
  fraction: number,
): QuorumTransition {
  const { subject, members, origin, shaking, strongMotionStatus, required = rule.k } = event;
  const voters = votersAmong(members);
  const [first] = voters;
  if (first === undefined) throw new Error(`${subject} has no voters`);
  return {
    kind,
    subject,
    severity: severityOfEvent(rule, event),
    status: statusOf(rule, event),
    atUs: origin?.timeUs ?? first.onsetUs,
    position: origin?.position ?? first.position,
    zones: [...new Set(voters.flatMap(({ zones }) => zones))].sort(),
    evidence: {
      rule_version: rule.version,
      limit: strongMotionStatus === undefined ? required : STRONG_SITES,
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
      readings: voters.slice(0, MOST_EVIDENCE).map((voter) => ({
        device: voter.device,
        metric: voter.metric,
        time_us: voter.onsetUs,
        value: peakOf(rule, withMeasuredPeak(voter, event)),
      })),
    },
  };
}
