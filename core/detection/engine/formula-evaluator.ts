/**
 * Evaluates a formula: each row of its inputs gives a result (see kinds/formula-rows.ts), which then takes the path of any
 * other reading. A late result therefore yields a past alert, as a late reading of a threshold does.
 */
import { fireTimersUntil } from '../evaluation/evaluate-timer.ts';
import { withoutOutageDelay } from '../evaluation/known-until.ts';
import { ARRIVAL_GRACE_US } from '../evaluation/timers.ts';
import { acceptsUnit } from '../formula/outcome.ts';
import { programOf, type FormulaProgram } from '../formula/program.ts';
import { FormulaRows, ROW_SPAN_US } from '../kinds/formula-rows.ts';
import {
  isIdle,
  pendingOf,
  readingOf,
  RESULT_METRIC,
  resultAt,
  retainedResultOf,
  withPending,
  withRetainedResult,
  type PendingResult,
  type WaitingInput,
} from '../kinds/formula.ts';
import {
  NO_TRANSITIONS,
  toOrderedTransition,
  type ConditionRuleEvaluation,
  type ConditionRuleState,
} from '../kinds/rule-state.ts';
import { uploadWaitUs } from '../late/late-reading-evaluator.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import type { FormulaRule } from '../rules/rule.ts';
import type { HeldValue } from '../series/series-store.ts';
import { classifyAgainstLimits } from '../state/hysteresis.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { rewindUs } from './backward-step.ts';
import { CONDITION_EVALUATOR } from './condition-evaluator.ts';
import { evaluateRecordReading, recordAlertedPeriods } from './evaluate-record.ts';
import {
  withTransitions,
  type MessageEvaluationContext,
  type RecordContext,
  type RuleEvaluator,
  type TransitionWithReadingIndex,
} from './rule-evaluator.ts';
import type { RuleStateRecord } from './rule-state-store.ts';

/** Readings that may wait, per rule and device. They are bounded because they are checkpointed. */
const MAX_WAITING = 1000;
/** The alert log orders timers by the millisecond. */
const NEXT_TIMER_US = 1000;
const LATE = { isLate: true };

export const FORMULA_EVALUATOR: RuleEvaluator<FormulaRule, ConditionRuleState> = {
  evaluateMessage(rule, record, before, message, context) {
    const program = programOf(rule);
    const held = context.series.valuesOf(message.device);
    const rows = new FormulaRows(program, held, pendingOf(before));
    const upload = addReadings(rule, rows, message, { held, pending: pendingOf(before) }, context);
    let state = before;
    let transitions: readonly TransitionWithReadingIndex[] = NO_TRANSITIONS;
    while (rows.isSettled || rows.size > MAX_WAITING) {
      const { isSettled } = rows;
      const last = rows.take();
      // The backlog of another input may still be on its way.
      if (last?.isLate === true && !isSettled) {
        context.skips?.skip(rule.id, 'late', last.metric);
        continue;
      }
      const step = evaluateRow(rule, record, state, rows, last, context);
      state = step.state;
      if (step.transitions.length > 0)
        transitions = withTransitions(transitions, rule, step, rankAt(program, message, rows.timeUs));
    }
    return { state: withPending(state, pendingAfter(rule, state, rows, upload)), transitions };
  },

  // A pending result fires the timers that precede it.
  dueUs: (rule, record, state) => pendingOf(state)?.dueUs ?? CONDITION_EVALUATOR.dueUs(rule, record, state),

  awaitsBacklog: (rule, record, state, context) =>
    pendingOf(state) === undefined && CONDITION_EVALUATOR.awaitsBacklog(rule, record, state, context),

  /** Computes the results that have waited long enough for further inputs. */
  fireTimer(rule, record, before, dueUs, context) {
    const pending = pendingOf(before);
    if (pending === undefined) return CONDITION_EVALUATOR.fireTimer(rule, record, before, dueUs, context);
    const series = context.series.find(record.device);
    const rows = new FormulaRows(programOf(rule), series?.values ?? [], pending);
    const transitions: RuleTransition[] = [];
    let state = before;
    while ((rows.first?.arrivedUs ?? Infinity) <= dueUs) {
      const last = rows.take();
      const step = evaluateRow(rule, record, state, rows, last, { ...context, arrivedUs: last?.arrivedUs ?? dueUs });
      state = step.state;
      transitions.push(...step.transitions.map(({ transition }) => transition));
    }
    const outageFromUs = context.downtime.backlogSinceUs(pending.arrivedUs);
    if (series !== undefined && outageFromUs !== undefined) state = withoutOutageDelay(state, series, outageFromUs);
    const retained = retainedResultOf(state);
    // The alert log would take a timer that is due before these transitions for a replay.
    if (retained !== undefined && transitions.length > 0)
      state = withRetainedResult(state, { ...retained, dueFromUs: dueUs + NEXT_TIMER_US });
    state = withPending(state, pendingAfter(rule, state, rows, undefined));
    return { state, transitions: transitions.map(toOrderedTransition), dueUs };
  },

  rewind(rule, before, step) {
    const state = CONDITION_EVALUATOR.rewind(rule, before, step);
    const pending = pendingOf(state);
    if (pending === undefined) return state;
    const byUs = pending.arrivedUs - rewindUs(pending.arrivedUs, step);
    const waiting = pending.waiting?.map((each) => ({ ...each, arrivedUs: rewindUs(each.arrivedUs, step) }));
    return withPending(state, {
      ...pending,
      waiting,
      arrivedUs: pending.arrivedUs - byUs,
      dueUs: pending.dueUs - byUs,
    });
  },

  suspend: (state, fromUs) => CONDITION_EVALUATOR.suspend(state, fromUs),

  isAbandoned: (rule, state) =>
    retainedResultOf(state)?.inputs?.every(({ metric }) => !namedMetricsOf(rule).includes(metric)) === true,
};

type UploadWait = Pick<PendingResult, 'arrivedUs' | 'dueUs'>;

/** Returns the wait for the upload that late readings are part of, if there is one. */
function addReadings(
  rule: FormulaRule,
  rows: FormulaRows,
  message: ReadingColumns,
  { held, pending }: { readonly held: readonly HeldValue[]; readonly pending: PendingResult | undefined },
  { arrivedUs, reachedUs, ageOf, skips }: MessageEvaluationContext,
): UploadWait | undefined {
  const program = programOf(rule);
  let upload: UploadWait | undefined = pending?.rowFromUs === undefined ? pending : undefined;
  for (let index = 0; index < message.length; index += 1) {
    const metric = message.metricAt(index);
    if (!program.metrics.includes(metric)) continue;
    const timeUs = message.timesUs[index] ?? 0;
    const isLate = ageOf(timeUs)?.isLate === true || undefined;
    // The result of its time has been decided without it.
    if (isLate && timeUs <= rows.timeUs - ROW_SPAN_US) skips?.skip(rule.id, 'late', metric);
    if (timeUs <= rows.newestUsOf(metric)) continue;
    const unit = message.units[message.metricIds[index] ?? 0] ?? undefined;
    const value = message.values[index] ?? 0;
    const reading = { metric, timeUs: Math.min(timeUs, reachedUs), value, unit, arrivedUs, isLate };
    rows.add(reading);
    if (skips !== undefined && hasWrongUnit(program, reading)) skips.skip(rule.id, 'wrong_unit', metric);
    if (isLate) upload = awaitUpload(upload, readingOf(held, metric), reading);
  }
  return upload;
}

function hasWrongUnit({ inputs }: FormulaProgram, { metric, unit }: WaitingInput): boolean {
  return unit !== undefined && inputs.some((input) => input.metric === metric && !acceptsUnit(input, unit));
}

/** Only an upload that is catching up extends the wait: a device that is always late must not postpone its alert forever. */
function awaitUpload(
  upload: UploadWait | undefined,
  held: HeldValue | undefined,
  { timeUs, arrivedUs }: WaitingInput,
): UploadWait {
  const isCatchingUp = held === undefined || timeUs - held.timeUs > 2 * (arrivedUs - held.arrivedUs);
  if (upload !== undefined && !isCatchingUp) return upload;
  return { arrivedUs, dueUs: arrivedUs + Math.round(uploadWaitUs(arrivedUs - timeUs)) };
}

function pendingAfter(
  rule: FormulaRule,
  state: ConditionRuleState,
  rows: FormulaRows,
  upload: UploadWait | undefined,
): PendingResult | undefined {
  const { first } = rows;
  if (first === undefined) return undefined;
  const { inputs, waiting, onlyRow } = rows;
  if (first.isLate === true && upload !== undefined) return { ...upload, inputs, waiting };
  // Most results change nothing, and so need no timer.
  const timeUs = Math.max(rows.timeUs, waiting.at(-1)?.timeUs ?? -Infinity);
  if (onlyRow !== undefined && isCalm(rule, state, resultAt(programOf(rule), onlyRow, timeUs))) return undefined;
  return { arrivedUs: first.arrivedUs, dueUs: first.arrivedUs, rowFromUs: first.timeUs, inputs, waiting };
}

/** Whether a result leaves the state as it is. */
const isCalm = (rule: FormulaRule, state: ConditionRuleState, value: number): boolean =>
  isIdle(state) && classifyAgainstLimits(rule, value) !== 'beyond';

/** Evaluates the row that was taken last, which ends with the reading `last`. */
function evaluateRow(
  rule: FormulaRule,
  record: RuleStateRecord,
  before: ConditionRuleState,
  { inputs, timeUs }: FormulaRows,
  last: WaitingInput | undefined,
  context: RecordContext,
): ConditionRuleEvaluation {
  const value = resultAt(programOf(rule), inputs, timeUs);
  if (isCalm(rule, before, value)) return { state: before, transitions: NO_TRANSITIONS };
  const { device } = record;
  const age = last?.isLate === true ? LATE : undefined;
  const result = { device, metric: RESULT_METRIC, timeUs, value, inputs, age };
  // An upload fires the timers between its readings by itself.
  const isInUpload = age !== undefined || record.late?.catchUp !== undefined;
  if (isInUpload || !mayHaveTimer(rule, before)) return evaluateRecordReading(rule, record, before, result, context);
  const fired = fireTimersUntil(rule, device, before, timeUs - ARRIVAL_GRACE_US);
  const passed = recordAlertedPeriods(rule, record, fired, context.past);
  const step = evaluateRecordReading(rule, record, passed.state, result, context);
  if (passed.transitions.length === 0) return step;
  const all = [...passed.transitions, ...step.transitions];
  return { state: step.state, transitions: all.map(({ transition }, place) => ({ transition, place })) };
}

/** Without any of these, only a reading changes the alert. */
function mayHaveTimer(rule: FormulaRule, state: ConditionRuleState): boolean {
  if (rule.duration_s > 0 || rule.clear_after_s > 0) return true;
  return (rule.flapping ?? rule.repeat_every_s ?? state.untoldUs ?? retainedResultOf(state)?.fromUs) !== undefined;
}

/** The rank of the message's last input up to this time. A row from an earlier message gets that of the first. */
function rankAt({ metrics }: FormulaProgram, message: ReadingColumns, timeUs: number): number {
  let rank: number | undefined;
  for (let index = 0; index < message.length; index += 1) {
    if (!metrics.includes(message.metricAt(index))) continue;
    if (rank !== undefined && (message.timesUs[index] ?? 0) > timeUs) break;
    rank = message.ranks[index];
  }
  return rank ?? 0;
}
