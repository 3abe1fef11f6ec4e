/**
 * Evaluates one reading or timer of a condition. Late readings of rules that raise alerts go through
 * core/detection/late/late-reading-evaluator.ts, whose state these functions update in the record.
 */
import { evaluateTimer, resetAfterClockStep } from '../evaluation/evaluate-timer.ts';
import { evaluateRule } from '../evaluation/evaluate.ts';
import { hasDroppedSample, skipReasonOf } from '../evaluation/skip-reason.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import type { ConditionRuleEvaluation, ConditionRuleState } from '../kinds/rule-state.ts';
import { LateReadingEvaluator } from '../late/late-reading-evaluator.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import type { DevicePastAlert, RecordContext, TimerContext, TimerEvaluation } from './rule-evaluator.ts';
import type { RuleStateRecord } from './rule-state-store.ts';

/** Evaluates one reading, and reports it to `skips` if the rule ignores it. */
export function evaluateRecordReading(
  rule: ConditionRule,
  record: RuleStateRecord,
  state: ConditionRuleState,
  reading: ReadingWithAge,
  context: RecordContext,
): ConditionRuleEvaluation {
  const { age, metric } = reading;
  const { skips, past } = context;
  const isInUpload = age?.isLate === true || (record.late?.catchUp ?? record.late?.backfill) !== undefined;
  let evaluation: ConditionRuleEvaluation;
  let isEvaluated: boolean;
  if (rule.emits === 'alert' && isInUpload) {
    const step = new LateReadingEvaluator(rule, record.device, state, record.late);
    isEvaluated = step.evaluate(reading, context);
    evaluation = adopt(rule, record, step, past);
  } else {
    evaluation = recordAlertedPeriods(rule, record, evaluateRule(rule, state, reading, context), past);
    isEvaluated = evaluation.state !== state;
  }
  const reason = isEvaluated ? undefined : skipReasonOf(rule, state, reading);
  if (reason !== undefined) skips?.skip(rule.id, reason, metric);
  else if (hasDroppedSample(state, evaluation.state)) skips?.skip(rule.id, 'missing_axis', metric);
  return evaluation;
}

/** Fires the timer that was due at `atUs`. */
export function fireRecordTimer(
  rule: ConditionRule,
  record: RuleStateRecord,
  state: ConditionRuleState,
  atUs: number,
  { nowUs, areaOf, past }: TimerContext,
): TimerEvaluation {
  if (rule.emits !== 'alert') return evaluateTimer(rule, state, record.device, atUs, nowUs, areaOf);
  const step = new LateReadingEvaluator(rule, record.device, state, record.late);
  const dueUs = step.fireTimer(atUs, nowUs, areaOf);
  return { ...adopt(rule, record, step, past), dueUs };
}

/**
 * Resets the state, and drops the record's pending axes and late-reading state, after the device's clock was set back.
 *
 * @param atUs current time by the device's clock
 */
export function resetRecordAfterClockStep(
  rule: ConditionRule,
  record: RuleStateRecord,
  before: ConditionRuleState,
  atUs: number,
  context: RecordContext,
): ConditionRuleEvaluation {
  const evaluation = resetAfterClockStep(rule, record.device, before, atUs, context);
  record.axes = undefined;
  if (rule.emits !== 'alert' || record.late === undefined) return evaluation;
  const step = new LateReadingEvaluator(rule, record.device, before, record.late);
  step.apply(evaluation);
  step.restart();
  return adopt(rule, record, step, context.past);
}

/** Records when live alerts were active, so that a backlog of the same period is not reported again. */
export function recordAlertedPeriods(
  rule: ConditionRule,
  record: RuleStateRecord,
  evaluation: ConditionRuleEvaluation,
  past: DevicePastAlert[],
): ConditionRuleEvaluation {
  if (evaluation.transitions.length === 0 || rule.emits !== 'alert') return evaluation;
  const step = new LateReadingEvaluator(rule, record.device, evaluation.state, record.late);
  step.apply(evaluation);
  return adopt(rule, record, step, past);
}

function adopt(
  rule: ConditionRule,
  record: RuleStateRecord,
  step: LateReadingEvaluator,
  past: DevicePastAlert[],
): ConditionRuleEvaluation {
  if (record.late !== undefined || step.hasRecord) record.late = step.late;
  for (const alert of step.past) past.push({ rule, device: record.device, ...alert });
  return { state: step.state, transitions: step.transitions };
}
