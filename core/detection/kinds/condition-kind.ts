import type { Evidence } from '../../alerts/alert.ts';
import type { ZoneArea } from '../../geo/zone-area.ts';
import type { MeterChanges } from '../../records/meter-total.ts';
import type { UnitConverter } from '../../telemetry/unit-conversion.ts';
import type { HeldValue } from '../series/series-store.ts';
import type { HysteresisLimits } from '../state/hysteresis.ts';
import type { ReadingRange } from '../state/reading-columns.ts';
import type { ConditionEvaluation, NumericReading, RangeEvaluation } from '../state/reading-evaluation.ts';

export type AreaLookup = (zone: string) => ZoneArea | undefined;

/** What the registry knows that a measure may depend on. */
export interface Surroundings {
  readonly areaOf: AreaLookup;
  readonly target?: MeterChanges | undefined;
}

/**
 * A kind of rule that turns readings into measures, and gives them to the state machine of state/hysteresis.ts. Alerts,
 * timers, late readings and edits are the same for all of them. Every device rule but absence is of such a kind.
 */
export interface ConditionKind<Rule, State> {
  initialState(raised: boolean): State;
  /** The series that the rule reads. */
  inputsOf(rule: Rule): readonly string[];
  /** What its state is about: its inputs, or a result that stands for them. */
  measureNamesOf(rule: Rule): readonly string[];
  limitsOf(rule: Rule): HysteresisLimits;

  /**
   * @param reading in the rule's unit
   * @param reachedUs latest plausible reading time
   */
  evaluate(
    rule: Rule,
    before: State,
    reading: NumericReading,
    surroundings: Surroundings,
    reachedUs: number,
  ): ConditionEvaluation<State>;
  /** The fast path for waveforms. Undefined if the first reading has to go through `evaluate`. */
  evaluateRange?(rule: Rule, before: State, range: ReadingRange): RangeEvaluation<State> | undefined;
  /** The measure of a held value, if that value alone determines it. */
  measureHeld?(rule: Rule, held: HeldValue, areaOf: AreaLookup): number | undefined;
  /** Converts a measure after the rule's unit has changed. Absent if measures have no unit. */
  convertMeasure?(value: number, converter: UnitConverter): number;
  /** What only this kind adds to a transition's evidence. */
  evidenceOf?(rule: Rule, facts: TransitionFacts): Partial<Evidence>;

  /** Ends the runs of a measure that has become unknown by the time of the next reading. */
  withoutExpired?(state: State, next: NumericReading): State;
  /** Discards what the state has learned from earlier readings, which had another unit or came from other hardware. */
  withoutHistory?(state: State): State;
  /** Discards the readings that wait for those of other metrics. */
  withoutWaiting?(state: State): State;
  /** Discards what depends on the times of earlier readings, after the device's clock was set back. */
  withoutTimes?(state: State): State;
}

export interface TransitionFacts {
  readonly readings: readonly NumericReading[];
  /** NaN if it is unknown. */
  readonly measure: number | undefined;
  /** When the condition began or, on a clear, when the measure recovered. */
  readonly sinceUs: number | undefined;
}
