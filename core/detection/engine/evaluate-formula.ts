/**
 * Decides when a formula's result is computed. A row is one reading of each of several inputs, taken within a second. Its
 * result has the time of the newest input.
 *
 *   the row has every input ──▶ at once
 *   it has only some ─────────▶ when the next row begins, or a second after its arrival
 *   its readings are late ────▶ when their upload has ended
 *
 * Readings that belong together but arrive apart therefore never mix with those of the row before. A backlog may arrive
 * metric by metric, so it yields no past alerts. Its rows that have every input only start and end runs.
 */
import type { MetricReading } from '../formula/input-reading.ts';
import { acceptsUnit } from '../formula/outcome.ts';
import { programOf, type FormulaProgram } from '../formula/program.ts';
import {
  isIdle,
  newestOf,
  readingOf,
  RESULT_MEASURES,
  RESULT_METRIC,
  resultAt,
  retainedInputsOf,
  retainedResultOf,
  type FormulaState,
  type PendingResult,
} from '../kinds/formula.ts';
import { advanceHysteresis, classifyAgainstLimits } from '../state/hysteresis.ts';
import { uploadWaitUs } from '../late/late-reading-evaluator.ts';
import type { FormulaRule } from '../rules/rule.ts';
import { heldInputsOf, withRetainedResult, withUnknownResult } from '../kinds/held-result.ts';
import { withObservedMeasure } from '../evaluation/observe-measure.ts';
import type { HeldValue } from '../series/series-store.ts';
import { withoutRuns } from '../evaluation/clock-correction.ts';
import {
  appendTransitions,
  type MessageEvaluationContext,
  type TransitionWithReadingIndex,
} from './evaluate-message.ts';
import { applyLifecycle, withFlappingDelay } from '../evaluation/evaluate.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { toOrderedTransition, type ConditionRuleState, type RuleEvaluation, type RuleState } from '../kinds/rule-state.ts';
import { ARRIVAL_GRACE_US, fireDueTimers } from '../evaluation/timers.ts';

interface Step {
  readonly state: ConditionRuleState;
  readonly transitions: readonly RuleTransition[];
}

/** The inputs at one time. */
interface Row {
  readonly device: string;
  readonly readings: readonly MetricReading[];
  readonly timeUs: number;
  /** Start of the result's timers, by the log's clock. */
  readonly countsUs: number;
}

/** `after-upload` follows skipped readings, so the previous result did not necessarily hold until this one. */
type RowOrder = 'live' | 'in-upload' | 'after-upload';

const NO_TRANSITIONS: readonly RuleTransition[] = [];
const ROW_SPAN_US = 1_000_000;
/** The alert log orders timers by the millisecond. */
const NEXT_TIMER_US = 1000;

/** @param held the device's values before this message */
export function evaluateFormulaMessage(
  rule: FormulaRule,
  known: RuleState,
  message: ReadingColumns,
  held: readonly HeldValue[],
  { arrivedUs, reachedUs, ageOf, skips }: MessageEvaluationContext,
): { readonly state: RuleState; readonly transitions: readonly TransitionWithReadingIndex[] | undefined } {
  const program = programOf(rule);
  const { device, length, timesUs, ranks } = message;
  const readings: MetricReading[] = heldInputsOf(program, held);
  let state: ConditionRuleState =
    known.kind === 'formula' ? known : { kind: 'formula', raised: known.raised, metrics: {}, held: known.held };
  let pending = state.pending;
  let timeUs = newestOf(readings)?.timeUs ?? -Infinity;
  let transitions: TransitionWithReadingIndex[] | undefined;

  const decide = (order: RowOrder, rank: number): void => {
    const step = evaluateRow(rule, program, state, { device, readings, timeUs, countsUs: arrivedUs }, order);
    state = step.state;
    if (step.transitions.length > 0) appendTransitions((transitions ??= []), rule, toEvaluation(step), rank);
  };

  for (let index = 0; index < length; index += 1) {
    if (!program.metrics.includes(message.metricAt(index))) continue;
    const given = message.at(index);
    const before = readingOf(readings, given.metric);
    if (given.timeUs <= (before?.timeUs ?? -Infinity)) continue;
    const reading = given.timeUs > reachedUs ? { ...given, timeUs: reachedUs } : given;
    const rank = ranks[index] ?? 0;
    if (reading.timeUs > timeUs && beginsNextRow(pending, before, reading)) {
      decide('live', rank);
      pending = undefined;
    }
    readings[before === undefined ? readings.length : readings.indexOf(before)] = reading;
    timeUs = Math.max(timeUs, reading.timeUs);
    if (skips !== undefined && hasWrongUnit(program, reading)) skips.skip(rule.id, 'wrong_unit', reading.metric);

    const isLate = ageOf(timesUs[index] ?? 0)?.isLate === true;
    if (isLate) pending = awaitUpload(pending, readingOf(held, reading.metric), reading, arrivedUs);
    const rowFromUs = pending?.rowFromUs ?? timeUs - uploadedRowSpanUs(pending, before, reading);
    if (readings.length < program.metrics.length || readings.some((each) => each.timeUs < rowFromUs)) {
      pending ??= { arrivedUs, dueUs: arrivedUs, rowFromUs };
    } else if (isLate) {
      decide('in-upload', rank);
    } else {
      decide(orderAfter(pending), rank);
      pending = undefined;
    }
  }
  // Most results change nothing, and so need no timer.
  if (pending?.rowFromUs !== undefined && isCalm(rule, state, resultAt(program, readings, timeUs))) pending = undefined;
  return { state: withPending(state, pending), transitions };
}

/** Computes the result that has waited for further inputs. */
export function evaluatePendingResult(
  rule: FormulaRule,
  device: string,
  before: FormulaState & ConditionRuleState,
  held: readonly HeldValue[],
  countsUsOf: (newest: HeldValue) => number,
): RuleEvaluation {
  const program = programOf(rule);
  const readings = heldInputsOf(program, held);
  const newest = newestOf(readings);
  const { pending } = before;
  if (newest === undefined || pending === undefined) return { state: withPending(before, undefined), transitions: [] };
  const row = { device, readings, timeUs: newest.timeUs, countsUs: countsUsOf(newest) };
  const step = evaluateRow(rule, program, before, row, orderAfter(pending));
  let state = withPending(step.state, undefined);
  const retained = retainedResultOf(state);
  if (retained !== undefined && step.transitions.length > 0) {
    // The alert log would take a timer that is due before these transitions for a replay.
    state = withRetainedResult(state, { ...retained, dueFromUs: pending.dueUs + NEXT_TIMER_US });
  }
  return toEvaluation({ state, transitions: step.transitions });
}

/** Whether a result leaves the state as it is. */
const isCalm = (rule: FormulaRule, state: ConditionRuleState, value: number): boolean =>
  isIdle(state) && classifyAgainstLimits(rule, value) !== 'beyond';

const isUpload = (pending: PendingResult | undefined): pending is PendingResult =>
  pending !== undefined && pending.rowFromUs === undefined;

const orderAfter = (pending: PendingResult | undefined): RowOrder => (isUpload(pending) ? 'after-upload' : 'live');

/** @param before the previous reading of the same metric */
function beginsNextRow(pending: PendingResult | undefined, before: MetricReading | undefined, next: MetricReading) {
  const fromUs = pending?.rowFromUs;
  return fromUs !== undefined && ((before?.timeUs ?? -Infinity) >= fromUs || next.timeUs >= fromUs + ROW_SPAN_US);
}

/**
 * The largest time difference at which readings in a backlog count as one row. It is at most half the reporting interval,
 * so that a reading is never combined with those of the previous report.
 */
function uploadedRowSpanUs(pending: PendingResult | undefined, before: MetricReading | undefined, next: MetricReading) {
  if (!isUpload(pending)) return 0;
  const intervalUs = next.timeUs - (before?.timeUs ?? -Infinity);
  return Math.min(ROW_SPAN_US - 1, intervalUs / 2);
}

const toEvaluation = ({ state, transitions }: Step): RuleEvaluation => ({
  state,
  transitions: transitions.map(toOrderedTransition),
});

function withPending(state: ConditionRuleState, pending: PendingResult | undefined): ConditionRuleState {
  return state.kind !== 'formula' || state.pending === pending ? state : { ...state, pending };
}

function hasWrongUnit({ inputs }: FormulaProgram, { metric, unit }: MetricReading): boolean {
  return unit !== undefined && inputs.some((input) => input.metric === metric && !acceptsUnit(input, unit));
}

/** Only an upload that is catching up extends the wait: a device that is always late must not postpone its alert forever. */
function awaitUpload(
  pending: PendingResult | undefined,
  held: HeldValue | undefined,
  { timeUs }: MetricReading,
  arrivedUs: number,
): PendingResult {
  const isCatchingUp = held === undefined || timeUs - held.timeUs > 2 * (arrivedUs - held.arrivedUs);
  if (isUpload(pending) && !isCatchingUp) return pending;
  return { arrivedUs, dueUs: arrivedUs + Math.round(uploadWaitUs(arrivedUs - timeUs)) };
}

function evaluateRow(
  rule: FormulaRule,
  program: FormulaProgram,
  before: ConditionRuleState,
  { device, readings, timeUs, countsUs }: Row,
  order: RowOrder,
): Step {
  const value = resultAt(program, readings, timeUs);
  if (isCalm(rule, before, value)) return { state: before, transitions: NO_TRANSITIONS };
  const passed =
    order === 'live' && mayHaveTimer(rule, before)
      ? fireDueTimers(rule, device, before, timeUs - ARRIVAL_GRACE_US)
      : { state: before, transitions: NO_TRANSITIONS };
  if (Number.isNaN(value)) return { ...passed, state: withUnknownResult(passed.state) };

  const hasExpired = (retainedResultOf(passed.state)?.unknownFromUs ?? Infinity) <= timeUs;
  const state = hasExpired ? withoutRuns(passed.state) : passed.state;
  const measure = { metric: RESULT_METRIC, timeUs, value };
  const { inputs, unknownFromUs } = retainedInputsOf(program, readings, timeUs);
  const retained = { timeUs, countsUs, value, inputs, unknownFromUs };
  if (order === 'in-upload')
    return { ...passed, state: withRetainedResult(withObservedMeasure(rule, state, measure), retained) };

  const after = advanceHysteresis(withFlappingDelay(rule, state), state, measure, RESULT_MEASURES);
  const measured = {
    measure,
    names: RESULT_MEASURES,
    computedValue: value,
    readings: () => readings.map((reading) => ({ ...reading, device })),
  };
  const created = { kind: 'formula', ...after } as const;
  const decided = applyLifecycle(rule, state, created, measured, { device, ...measure }, countsUs, retained);
  const { transition } = decided;
  return {
    state: decided.state,
    transitions: transition === undefined ? passed.transitions : [...passed.transitions, transition],
  };
}

/** Without any of these, only a reading changes the alert. */
function mayHaveTimer(rule: FormulaRule, state: ConditionRuleState): boolean {
  if (rule.duration_s > 0 || rule.clear_after_s > 0) return true;
  return (rule.flapping ?? rule.repeat_every_s ?? state.untoldUs ?? retainedResultOf(state)?.fromUs) !== undefined;
}
