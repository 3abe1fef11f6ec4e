import { ReadingColumns } from '../../core/detection/state/reading-columns.ts';
import type { NumericReading } from '../../core/detection/state/reading-evaluation.ts';
import type { ConditionRule } from '../../core/detection/kinds/condition-kinds.ts';
import type { ConditionRuleState } from '../../core/detection/kinds/rule-state.ts';
import { evaluateReadingRange } from '../../core/detection/evaluation/evaluate.ts';

/** Readings in the form that rules and monitors take. The device defaults to `dev-1`. */
export function columnsOf(readings: readonly (Omit<NumericReading, 'device'> & { device?: string })[]): ReadingColumns {
  return new ReadingColumns().load(readings.map((reading) => ({ device: 'dev-1', ...reading })));
}

/** How many readings from the start of a message one call of `evaluateReadingRange` takes. */
export function firstRangeLength(
  rule: ConditionRule,
  state: ConditionRuleState,
  readings: readonly NumericReading[],
): number {
  const given = columnsOf(readings);
  const context = { arrivedUs: 0, areaOf: () => undefined };
  return evaluateReadingRange(rule, state, { given, converted: given }, 0, given.length, context)?.next ?? 0;
}
