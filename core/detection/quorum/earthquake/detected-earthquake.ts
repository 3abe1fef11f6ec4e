/** What is known of one earthquake, and how its alert describes it. */
import {
  leastSeriousStatus,
  mostSeriousStatusWithQuorum,
  severitySchema,
  type CapStatus,
  type Severity,
} from '../../../alerts/alert.ts';
import { travelTimeS } from '../../../seismology/arrival.ts';
import type { PeakGroundMotion } from '../../../seismology/motion.ts';
import type { ShakingEstimate } from '../../../seismology/shaking.ts';
import type { Posterior } from '../../../seismology/source.ts';
import { MIN_STRONG_MOTION_SITES } from '../../../seismology/strong-motion.ts';
import { maxWarnedDistanceM } from '../../../seismology/estimate-shaking.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { entryOf } from '../by-device.ts';
import {
  buildQuorumTransition,
  peakOf,
  severityOfPeaks,
  statusOfVotes,
  type QuorumEvent,
  type QuorumTransition,
} from '../quorum-event.ts';
import { independentVoters, type Trigger } from '../trigger.ts';

/** Its fields are part of the checkpoint format. */
export interface DetectedEarthquake extends QuorumEvent {
  /** Present once stations have measured the motion. */
  readonly posterior?: Posterior | undefined;
  /** Set if strong motion raised the event: the status on which two of those sites agree. */
  readonly strongMotionStatus?: CapStatus | undefined;
  /** Raised because strong shaking returned. It has neither origin nor magnitude until picks find its source. */
  readonly isRenewal?: true | undefined;
  readonly measurements?: readonly StationMeasurement[] | undefined;
  /** The last published shaking estimate. */
  readonly shaking?: ShakingEstimate | undefined;
  /** By the last estimate; 0 if there is neither a magnitude nor a credible measurement. */
  readonly severityIntensity?: number | undefined;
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
  readonly isLowerBound?: true | undefined;
}

/** Shaking continues for this long after the S wave has arrived. */
const AFTER_S_WAVE_S = 10;

export const measurementOf = ({ measurements }: DetectedEarthquake, device: string): StationMeasurement | undefined =>
  measurements && entryOf(measurements, device);

/** When the S wave has passed the farthest warned place, Unix microseconds; 0 without an origin. */
export function shakingEndsUs({ origin, shaking }: DetectedEarthquake): number {
  if (origin === undefined || shaking === undefined) return 0;
  const travelS = travelTimeS(maxWarnedDistanceM(shaking, origin.position), origin.depthM, shaking.s_wave_m_s);
  return origin.timeUs + (travelS + AFTER_S_WAVE_S) * 1e6;
}

/** Severity by expected intensity if the rule has intensity levels, otherwise by peak. It never decreases. */
export function severityOfEarthquake(rule: QuorumRule, event: DetectedEarthquake): Severity {
  const { members, shaking, lastPublished, severityIntensity: intensity = 0 } = event;
  const levels = rule.intensity_levels?.toSorted((a, b) => b.intensity - a.intensity);
  const severity =
    (shaking === undefined && intensity === 0) || levels === undefined
      ? severityOfPeaks(rule, independentVoters(members))
      : (levels.find((level) => intensity >= level.intensity)?.severity ?? rule.severity);
  if (lastPublished.voters === 0) return severity;
  return severitySchema.options.find((worst) => worst === severity || worst === lastPublished.severity) ?? severity;
}

/** The status on which `k` votes or two strong-motion sites agree, capped by the rule's status. */
export function statusOfEarthquake(
  rule: QuorumRule,
  { members, strongMotionStatus = 'Test' }: Pick<DetectedEarthquake, 'members' | 'strongMotionStatus'>,
): CapStatus {
  const status = mostSeriousStatusWithQuorum([statusOfVotes(rule, members), strongMotionStatus], 1);
  return leastSeriousStatus(rule.status, status);
}

export function describeEarthquake(
  rule: QuorumRule,
  event: DetectedEarthquake,
  kind: QuorumTransition['kind'],
  fraction: number,
): QuorumTransition {
  const { shaking, strongMotionStatus } = event;
  const { evidence, ...transition } = buildQuorumTransition(rule, event, kind, fraction);
  // A trigger's own peak is updated only in large steps, and may include the next earthquake.
  const readings = evidence.readings.map((reading) => {
    const peak = measurementOf(event, reading.device)?.peak.acceleration;
    return peak === undefined ? reading : { ...reading, value: peakOf(rule, { peak, unit: 'm/s2', isChange: true }) };
  });
  return {
    ...transition,
    severity: severityOfEarthquake(rule, event),
    status: statusOfEarthquake(rule, event),
    evidence: {
      ...evidence,
      ...(strongMotionStatus !== undefined && { limit: MIN_STRONG_MOTION_SITES }),
      ...(shaking !== undefined && { shaking }),
      readings,
    },
  };
}
