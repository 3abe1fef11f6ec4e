import type { CapStatus, EndReason, Evidence, Severity } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { MotionReport } from '../../seismology/motion.ts';
import type { MetricReading } from '../formula/input-reading.ts';
import type { ObservedValue, RetainedReading } from './hysteresis.ts';

/** A reading with a numeric value that rules can evaluate. */
export interface NumericReading {
  readonly device: string;
  readonly metric: string;
  /** Unix microseconds, by the device's clock. */
  readonly timeUs: number;
  /** In the metric's unit, or in the rule's unit after `convertToRuleUnit`. */
  readonly value: number;
  /** Primary SenML unit of the metric; undefined if the device sends none. */
  readonly unit?: string | undefined;
  /** Set only when `metric` is POSITION_METRIC. */
  readonly position?: Position | undefined;
  /** Set only for a formula's result: the readings that it was computed from. */
  readonly inputs?: readonly MetricReading[] | undefined;
}

/**
 * Pseudo-metric for a reported position (latitude and longitude). It is not a valid metric name, so it cannot collide.
 */
export const POSITION_METRIC = '@position';

/** A state change of the alert or trigger of one rule and device. */
export interface RuleTransition {
  /** `updated`: the peak has grown, the severity has changed, or a repeat is due. */
  readonly kind: 'raised' | 'updated' | 'cleared' | 'cancelled';
  /** Time of the reading or timer that caused the transition. */
  readonly atUs: number;
  readonly severity: Severity;
  readonly evidence: Evidence;
  /** Set if the transition clears or cancels the alert. */
  readonly endReason?: EndReason | undefined;
  /** Status of the cancelled alert, if the rule or device has since been given another status. */
  readonly status?: CapStatus | undefined;
  /** When maintenance cancelled the alert that this transition cancels, raises again or clears. */
  readonly pausedUs?: number | undefined;
  /** A mute or schedule has delayed this raise. */
  readonly wasHeld?: true | undefined;
  /** Onset and peak of the signal. Only deviation rules provide them. */
  readonly burst?: MotionBurst | undefined;
  /** Peak amplitude in the metric's unit, for quorums. Only trigger rules provide it. */
  readonly strength?: TriggerStrength | undefined;
  /** Ground motion up to the end of the message that caused the transition. */
  readonly motion?: MotionReport | undefined;
  /** The device's reported position. Only geofence rules provide it. */
  readonly position?: Position | undefined;
}

export interface MotionBurst {
  /** Start of the burst, Unix microseconds by the device's clock. */
  readonly onsetUs: number;
  /** Largest amplitude since the onset. */
  readonly peak: number;
}

export interface TriggerStrength {
  readonly peak: number;
  /** Unit of the metric and of `peak`; undefined if the metric has none. */
  readonly unit?: string | undefined;
  /** The peak is a difference or a rate, so a unit conversion scales it but applies no offset. */
  readonly isChange?: true | undefined;
}

/** The result of comparing one measure with a rule's limits. */
export interface LimitCheckResult {
  readonly measure: ObservedValue;
  /** Names of all measures of the rule. */
  readonly names: readonly string[];
  /** Returns the readings from which the measure was computed, for the alert's evidence. */
  readonly readings: () => readonly NumericReading[];
  /** The computed value to put into the evidence, if it is not a reading's own value. */
  readonly computedValue?: number | undefined;
  readonly burst?: MotionBurst | undefined;
  /** The peak has grown enough for an `updated` trigger. */
  readonly isStronger?: boolean | undefined;
  /** What timers need in addition to the measure. */
  readonly retained?: Pick<RetainedReading, 'inputs' | 'unknownFromUs'> | undefined;
  /** The alert takes over from another, so neither it nor its levels wait for `duration_s`. */
  readonly skipsDuration?: boolean | undefined;
}

/** The result of evaluating one reading. `state` is the input state itself if nothing changed. */
export interface ConditionEvaluation<State> {
  readonly state: State;
  /** Undefined if the reading produced no measure. */
  readonly measured?: LimitCheckResult | undefined;
}

/** The result of evaluating consecutive readings. `measured` is that of the last one. */
export interface RangeEvaluation<State> extends ConditionEvaluation<State> {
  readonly measured: LimitCheckResult;
  /** Index of the first reading that was not evaluated. */
  readonly next: number;
  /** For a threshold rule with several metrics: the newest measure of each metric that was evaluated. */
  readonly latest?: readonly ObservedValue[] | undefined;
}
