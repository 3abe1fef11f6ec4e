import { clampLastReadingTimes } from '../evaluation/clock-correction.ts';
import { fireTimersUntil } from '../evaluation/evaluate-timer.ts';
import { evaluateReadingRange } from '../evaluation/evaluate.ts';
import { ARRIVAL_GRACE_US } from '../evaluation/timers.ts';
import { kindOf, type ConditionRule } from '../kinds/condition-kinds.ts';
import { DEVIATION_METRIC_KEY } from '../kinds/deviation.ts';
import { NO_TRANSITIONS, type ConditionRuleState } from '../kinds/rule-state.ts';
import { withReadingGaps } from '../late/reading-gaps.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import { alignAxes, needsAxisAlignment } from '../signal/align-axes.ts';
import { acceptsReadingAge, type ReadingStaleness } from '../state/reading-age.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { evaluateRecordReading, recordAlertedPeriods } from './evaluate-record.ts';
import {
  withTransitions,
  type MessageEvaluation,
  type MessageEvaluationContext,
  type TransitionWithReadingIndex,
} from './rule-evaluator.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { convertReadings, selectReadings } from './select-readings.ts';

/**
 * Evaluates one rule over one message. Live readings are evaluated in ranges; a reading that is late, out of order or
 * has to be buffered is evaluated on its own. Updates the record's pending axes and late-reading state.
 */
export function evaluateMessage(
  rule: ConditionRule,
  record: RuleStateRecord,
  before: ConditionRuleState,
  message: ReadingColumns,
  context: MessageEvaluationContext,
): MessageEvaluation<ConditionRuleState> {
  const { reachedUs, ageOf, skips, past } = context;
  const given = takeReadings(rule, record, before, message, context);
  const converted = convertReadings(ruleUnitOf(rule), given);
  const input = converted && { given, converted };
  const fillsGaps = isUnbufferedThresholdAlert(rule);
  const hasHoldTimes = fillsGaps && (rule.duration_s > 0 || rule.clear_after_s > 0);
  if (fillsGaps && converted !== undefined && converted.newestUs <= reachedUs)
    record.late = withReadingGaps(record.late, before, converted);
  // Alignment has already dropped the readings that are too old.
  const checksAge = !needsAxisAlignment(rule);
  const { length, timesUs, ranks } = given;
  const aheadFrom = firstIndexAhead(given, reachedUs);

  let state = before;
  let stateBeforeAhead: ConditionRuleState | undefined;
  let transitions: readonly TransitionWithReadingIndex[] = NO_TRANSITIONS;
  for (let next = 0; next < length;) {
    if (next === aheadFrom) stateBeforeAhead = state;
    const timeUs = timesUs[next] ?? 0;
    const age = checksAge ? ageOf(timeUs) : undefined;
    if (age !== undefined && !acceptsReadingAge(rule, age)) {
      skips?.skip(rule.id, 'late', given.metricAt(next));
      next += 1;
      continue;
    }
    const isLive = input !== undefined && age?.isLate !== true && record.late?.catchUp === undefined;
    const mayHaveTimer = next === 0 ? fillsGaps && record.timerUs !== Infinity : hasHoldTimes;
    if (isLive && mayHaveTimer && next < aheadFrom && followsHeldValue(given, next)) {
      // The previous value has lasted until this reading, so the timers that fell due in between fire first.
      const fired = fireTimersUntil(rule, given.device, state, timeUs - ARRIVAL_GRACE_US);
      const afterTimers = recordAlertedPeriods(rule, record, fired, past);
      state = afterTimers.state;
      transitions = withTransitions(transitions, rule, afterTimers, ranks[next - 1] ?? 0);
    }
    const range = isLive
      ? evaluateReadingRange(rule, state, input, next, rangeEnd(given, next, aheadFrom, hasHoldTimes), context)
      : undefined;
    const evaluation =
      range === undefined
        ? evaluateRecordReading(rule, record, state, readingWithAge(given, next, age), context)
        : recordAlertedPeriods(rule, record, range, past);
    state = evaluation.state;
    next = range?.next ?? next + 1;
    transitions = withTransitions(transitions, rule, evaluation, ranks[next - 1] ?? 0);
  }
  if (stateBeforeAhead !== undefined) state = clampLastReadingTimes(state, reachedUs, stateBeforeAhead);
  return { state, transitions };
}

/** The readings of the rule's metrics. Axes are aligned into samples, and the record keeps those that have to wait. */
function takeReadings(
  rule: ConditionRule,
  record: RuleStateRecord,
  { metrics }: ConditionRuleState,
  message: ReadingColumns,
  { reachedUs, ageOf, skips }: MessageEvaluationContext,
): ReadingColumns {
  const inputs = kindOf(rule).inputsOf(rule);
  if (!needsAxisAlignment(rule)) {
    record.axes = undefined;
    return selectReadings(inputs, message);
  }
  const evaluatedUs = metrics[DEVIATION_METRIC_KEY]?.newestUs ?? -Infinity;
  const aligned = alignAxes(rule, record.axes, message, { evaluatedUs, reachedUs, ageOf, skips });
  record.axes = aligned.pending;
  return aligned.readings;
}

/** The index from which all readings are dated after their envelope; their count if the last one is not. */
function firstIndexAhead({ length, timesUs }: ReadingColumns, reachedUs: number): number {
  let index = length;
  while (index > 0 && (timesUs[index - 1] ?? 0) > reachedUs) index -= 1;
  return index;
}

function readingWithAge(readings: ReadingColumns, index: number, age: ReadingStaleness | undefined) {
  const reading = readings.at(index);
  return age === undefined ? reading : { ...reading, age };
}

const isUnbufferedThresholdAlert = (rule: ConditionRule): boolean =>
  rule.kind === 'threshold' && rule.lateness_s === 0 && rule.emits === 'alert';

/**
 * Whether the reading starts its message or ends a gap in it. If it arrived together with its predecessor, no timer has
 * run in between, so `duration_s` or `clear_after_s` may have elapsed unnoticed.
 */
function followsHeldValue({ timesUs }: ReadingColumns, index: number): boolean {
  return index === 0 || (timesUs[index] ?? 0) - (timesUs[index - 1] ?? 0) > ARRIVAL_GRACE_US;
}

/** A range ends where the readings get ahead of their envelope, or at a gap in which a timer may be due. */
function rangeEnd(readings: ReadingColumns, from: number, aheadFrom: number, hasHoldTimes: boolean): number {
  if (from >= aheadFrom) return readings.length;
  if (!hasHoldTimes) return aheadFrom;
  let end = from + 1;
  while (end < aheadFrom && !followsHeldValue(readings, end)) end += 1;
  return end;
}
