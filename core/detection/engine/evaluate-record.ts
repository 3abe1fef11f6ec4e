/**
 * Evaluates one reading or timer of a rule and device. Late readings of rules that raise alerts go through
 * core/detection/late/late-reading-evaluator.ts, whose state these functions update in the record.
 */
import type { SkippedReadingRecorder } from '../../sensor-health/skipped-readings.ts';
import type { PastAlert } from '../late/excursions.ts';
import { lateTimerDueUs, LateReadingEvaluator, isAlertingConditionRule } from '../late/late-reading-evaluator.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { evaluateTimer, nextTimerDueUs } from '../evaluation/evaluate-timer.ts';
import { evaluateRule } from '../evaluation/evaluate.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { hasDroppedSample, skipReasonOf } from '../evaluation/skip-reason.ts';
import type { EvaluationContext, RuleEvaluation, RuleState } from '../kinds/rule-state.ts';

export interface DevicePastAlert extends PastAlert {
  readonly rule: DeviceRule;
  readonly device: string;
}

/** Evaluates one reading, and reports it to `skips` if the rule ignores it. */
export function evaluateRecordReading(
  rule: DeviceRule,
  record: RuleStateRecord,
  state: RuleState,
  reading: ReadingWithAge,
  context: EvaluationContext & { readonly skips: SkippedReadingRecorder | undefined; readonly past: DevicePastAlert[] },
): RuleEvaluation {
  const { age, metric } = reading;
  const { skips, past } = context;
  let evaluation: RuleEvaluation;
  let isEvaluated: boolean;
  if (
    isAlertingConditionRule(rule) &&
    (age?.isLate === true || (record.late?.catchUp ?? record.late?.backfill) !== undefined)
  ) {
    const step = new LateReadingEvaluator(rule, record.device, state, record.late);
    isEvaluated = step.evaluate(reading, context);
    evaluation = adopt(rule, record, step, past);
  } else {
    evaluation = recordAlertedPeriods(rule, record, state, evaluateRule(rule, state, reading, context), past);
    isEvaluated = evaluation.state !== state;
  }
  const reason = isEvaluated ? undefined : skipReasonOf(rule, state, reading);
  if (reason !== undefined) skips?.skip(rule.id, reason, metric);
  else if (hasDroppedSample(state, evaluation.state)) skips?.skip(rule.id, 'missing_axis', metric);
  return evaluation;
}

/** When the record's next timer is due, Unix microseconds by the server's clock. */
export function recordTimerDueUs(
  { device, late }: RuleStateRecord,
  rule: DeviceRule,
  state: RuleState,
): number | undefined {
  return late !== undefined && isAlertingConditionRule(rule)
    ? lateTimerDueUs(rule, device, state, late)
    : nextTimerDueUs(rule, device, state);
}

/** Fires the timer that was due at `atUs`. No reading has arrived up to `nowUs`. */
export function fireRecordTimer(
  rule: DeviceRule,
  record: RuleStateRecord,
  state: RuleState,
  atUs: number,
  nowUs: number,
  { areaOf, past }: Pick<EvaluationContext, 'areaOf'> & { readonly past: DevicePastAlert[] },
): RuleEvaluation & { readonly dueUs: number } {
  if (isAlertingConditionRule(rule) && record.late !== undefined) {
    const step = new LateReadingEvaluator(rule, record.device, state, record.late);
    const dueUs = step.fireTimer(atUs, nowUs, areaOf);
    return { ...adopt(rule, record, step, past), dueUs };
  }
  const evaluation = evaluateTimer(rule, state, record.device, atUs, nowUs, areaOf);
  return { ...recordAlertedPeriods(rule, record, state, evaluation, past), dueUs: evaluation.dueUs };
}

/** Drops the record's pending axes and late-reading state after the device's clock was set back. */
export function resetRecordAfterClockStep(
  rule: DeviceRule,
  record: RuleStateRecord,
  before: RuleState,
  evaluation: RuleEvaluation,
  past: DevicePastAlert[],
): RuleEvaluation {
  record.axes = undefined;
  if (!isAlertingConditionRule(rule) || record.late === undefined) return evaluation;
  const step = new LateReadingEvaluator(rule, record.device, before, record.late);
  step.apply(evaluation);
  step.restart();
  return adopt(rule, record, step, past);
}

/** Records when live alerts were active, so that a backlog of the same period is not reported again. */
export function recordAlertedPeriods(
  rule: DeviceRule,
  record: RuleStateRecord,
  before: RuleState,
  evaluation: RuleEvaluation,
  past: DevicePastAlert[],
): RuleEvaluation {
  if (evaluation.transitions.length === 0 || !isAlertingConditionRule(rule)) return evaluation;
  const step = new LateReadingEvaluator(rule, record.device, before, record.late);
  step.apply(evaluation);
  return adopt(rule, record, step, past);
}

function adopt(
  rule: DeviceRule,
  record: RuleStateRecord,
  step: LateReadingEvaluator,
  past: DevicePastAlert[],
): RuleEvaluation {
  record.late = step.late;
  for (const alert of step.past) past.push({ rule, device: record.device, ...alert });
  return { state: step.state, transitions: step.transitions };
}
