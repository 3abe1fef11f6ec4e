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
import { travelTimeS } from '../../seismology/arrival.ts';
import type { PeakGroundMotion } from '../../seismology/motion.ts';
import type { ShakingEstimate } from '../../seismology/shaking.ts';
import { MIN_STRONG_MOTION_SITES } from '../../seismology/strong-motion.ts';
import type { Posterior } from '../../seismology/source.ts';
import { maxWarnedDistanceM, peakIntensity } from '../../seismology/warned-area.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { independentVoters, type Trigger } from './trigger.ts';

export interface EventOrigin {
  readonly position: Position;
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly depthM: number;
  /** The epicentre lies within this many metres with a probability of three in four. */
  readonly errorM: number;
}

/** An event on which enough stations agree. The field names are part of the checkpoint format. */
export interface QuorumEvent {
  /** The alert's subject: the id of the event's first trigger. */
  readonly subject: string;
  /** One trigger per device, sorted by onset. Without an origin, the first one at the time of raising stays first. */
  readonly members: readonly Trigger[];
  readonly origin?: EventOrigin | undefined;
  /** Present once stations have measured the motion. */
  readonly posterior?: Posterior | undefined;
  /** New evidence since the last estimate. From 1, estimates run at the full rate; below, proportionally less often. */
  readonly staleness?: number | undefined;
  /** Independent stations, or onsets if motion is measured, at the last full search for the source. */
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
  readonly onset?:
    | { readonly timeUs: number; readonly isSharp: boolean; readonly isInCoda?: boolean | undefined }
    | undefined;
  /** The station's second sharp onset, usually the S wave. */
  readonly laterOnsetUs?: number | undefined;
  /** Set if the onset was lost in a gap in the station's data: the end of that gap. */
  readonly resumedUs?: number | undefined;
  readonly untilUs: number;
  readonly peak: PeakGroundMotion;
  /** End of the report with the highest acceleration. */
  readonly peakUs?: number | undefined;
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

const MAX_EVIDENCE_READINGS = 64;
/** Shaking continues for this long after the S wave has arrived. */
const AFTER_S_WAVE_S = 10;

/** The epicentre, or the first member's position if there is no origin. */
export function eventCentreOf({ members, origin }: Pick<QuorumEvent, 'members' | 'origin'>): Position {
  const position = origin?.position ?? members[0]?.position;
  if (position === undefined) throw new Error('an event has members');
  return position;
}

/** When the S wave has passed the farthest warned place, Unix microseconds; 0 without an origin. */
export function shakingEndsUs({ origin, shaking }: QuorumEvent): number {
  if (origin === undefined || shaking === undefined) return 0;
  const travelS = travelTimeS(maxWarnedDistanceM(shaking, origin.position), origin.depthM, shaking.s_wave_m_s);
  return origin.timeUs + (travelS + AFTER_S_WAVE_S) * 1e6;
}

/** Maximum residual of a trigger from its predicted arrival, in seconds. */
export function arrivalToleranceS(rule: QuorumRule, origin?: EventOrigin): number {
  const errorS = origin === undefined || rule.wave === undefined ? 0 : origin.errorM / rule.wave.fast_m_s;
  return rule.window_s + rule.clock_uncertainty_s + errorS;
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
