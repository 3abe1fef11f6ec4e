/** A formula's result as a held value. It is derived from the series store, and kept only in the rule's state. */
import type { ConditionRuleState } from './rule-state.ts';
import type { FormulaProgram } from '../formula/program.ts';
import { newestOf, RESULT_METRIC, resultAt, retainedInputsOf, retainedResultOf } from './formula.ts';
import type { RetainedReading } from '../state/hysteresis.ts';
import type { HeldValue } from '../series/series-store.ts';

/** A held value, with what a formula's result has in addition. */
export type HeldResult = HeldValue & Pick<RetainedReading, 'inputs' | 'unknownFromUs'>;

/** Has the times of the newest input. Undefined if the result was unknown then. */
export function heldResultOf(
  program: FormulaProgram,
  valueOf: (metric: string) => HeldValue | undefined,
): HeldResult | undefined {
  const readings = program.metrics.flatMap((metric) => valueOf(metric) ?? []);
  const newest = newestOf(readings);
  const value = newest === undefined ? NaN : resultAt(program, readings, newest.timeUs);
  if (newest === undefined || Number.isNaN(value)) return undefined;
  const { timeUs, arrivedUs, ageUs } = newest;
  return { metric: RESULT_METRIC, timeUs, arrivedUs, ageUs, value, ...retainedInputsOf(program, readings, timeUs) };
}

/** False if an edit has made the state's result untrue for its inputs. */
export function isRetainedResultOf(program: FormulaProgram, state: ConditionRuleState): boolean {
  const { inputs = [], value } = retainedResultOf(state) ?? {};
  return resultAt(program, inputs, newestOf(inputs)?.timeUs ?? 0) === value;
}
