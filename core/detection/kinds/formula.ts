/**
 * A formula rule compares one measure with its limits: its result over the values that the series store holds. See
 * hysteresis.ts for the state machine, and formula-rows.ts for when the result is computed.
 */
import type { FormulaEvidence } from '../../alerts/alert.ts';
import type { InputReading, MetricReading } from '../formula/input-reading.ts';
import { expiryUsOf, formulaOutcomeAt, inputValueAt } from '../formula/outcome.ts';
import { programOf, type FormulaProgram } from '../formula/program.ts';
import type { FormulaRule } from '../rules/rule.ts';
import type { AlertLifecycleState } from '../state/alert-lifecycle-state.ts';
import { withoutRuns } from '../state/end-runs.ts';
import {
  advanceHysteresis,
  ownProperty,
  withMetric,
  type HysteresisState,
  type RetainedReading,
} from '../state/hysteresis.ts';
import type { ConditionEvaluation, NumericReading } from '../state/reading-evaluation.ts';
import type { ConditionKind, TransitionFacts } from './condition-kind.ts';

/** Name of the measure. It is not a valid metric name, so it cannot collide. */
export const RESULT_METRIC = '@result';
const RESULT_MEASURES: readonly string[] = [RESULT_METRIC];

/** A reading whose row has not been evaluated. */
export interface WaitingInput extends MetricReading {
  /** By the log's clock. */
  readonly arrivedUs: number;
  readonly isLate?: true | undefined;
}

/** Inputs have changed, and the result waits for others that may be about to arrive. */
export interface PendingResult {
  /** When the wait began, and when the result is computed at the latest, by the log's clock. */
  readonly arrivedUs: number;
  readonly dueUs: number;
  /** Time of the incomplete row's first reading, by the device's clock. Absent if the wait is for an upload. */
  readonly rowFromUs?: number | undefined;
  /** Sorted by time. The series store already holds the newest of them. */
  readonly waiting?: readonly WaitingInput[] | undefined;
  /** The inputs before those. */
  readonly inputs?: readonly MetricReading[] | undefined;
}

export interface FormulaState extends HysteresisState {
  readonly kind: 'formula';
  readonly pending?: PendingResult | undefined;
}

/** The result is then computed from the held values alone. */
const withoutWaitingInputs = (state: FormulaState): FormulaState =>
  withPending(state, state.pending && { ...state.pending, waiting: undefined, inputs: undefined });

/** Its readings are the results of rows. */
export const FORMULA: ConditionKind<FormulaRule, FormulaState> = {
  initialState: (raised) => ({ kind: 'formula', raised, metrics: {} }),
  inputsOf: (rule) => programOf(rule).metrics,
  measureNamesOf: () => RESULT_MEASURES,
  limitsOf: (rule) => rule,
  evaluate: evaluateResult,
  evidenceOf: (rule, facts) => ({ formula: transitionEvidenceOf(rule, facts) }),
  withoutExpired(state, { timeUs, value }) {
    const hasExpired = (retainedResultOf(state)?.unknownFromUs ?? Infinity) <= timeUs;
    // A result that is still unknown keeps the last known one.
    return hasExpired && !Number.isNaN(value) ? withoutRuns(state) : state;
  },
  withoutWaiting: withoutWaitingInputs,
  withoutTimes: withoutWaitingInputs,
};

function evaluateResult(
  rule: FormulaRule,
  before: FormulaState,
  result: NumericReading,
): ConditionEvaluation<FormulaState> {
  const { device, timeUs, value } = result;
  if (Number.isNaN(value)) return { state: withUnknownResult(before) };
  const program = programOf(rule);
  const inputs = heldInputsOf(program, result.inputs ?? []);
  const { raised, metrics, breach } = advanceHysteresis(rule, before, result, RESULT_MEASURES);
  const measured = {
    measure: result,
    names: RESULT_MEASURES,
    computedValue: value,
    readings: () => inputs.map((reading) => ({ ...reading, device })),
    retained: retainedInputsOf(program, inputs, timeUs),
  };
  return { state: { kind: 'formula', raised, metrics, breach }, measured };
}

type PendingState = HysteresisState & Pick<FormulaState, 'pending'>;

/** Undefined also for the state of another kind. */
export const pendingOf = (state: PendingState): PendingResult | undefined => state.pending;

export function withPending<State extends PendingState>(state: State, pending: PendingResult | undefined): State {
  return state.pending === pending ? state : { ...state, pending };
}

export function withRetainedResult<State extends HysteresisState>(state: State, lasting: RetainedReading): State {
  const known = ownProperty(state.metrics, RESULT_METRIC);
  return withMetric(state, RESULT_METRIC, { newestUs: lasting.timeUs, ...known, lasting });
}

/** An unknown result ends all runs, and clears nothing. An alert keeps its last known result, for its repeats. */
export function withUnknownResult<State extends HysteresisState & AlertLifecycleState>(state: State): State {
  const retained = state.raised ? retainedResultOf(state) : undefined;
  const ended = withoutRuns(state);
  return retained === undefined ? ended : withRetainedResult(ended, { ...retained, unknownFromUs: retained.timeUs });
}

export const retainedResultOf = ({ metrics }: HysteresisState): RetainedReading | undefined =>
  ownProperty(metrics, RESULT_METRIC)?.lasting;

/** No alert is raised, and no duration is running. */
export const isIdle = ({ raised, metrics }: HysteresisState): boolean =>
  !raised && metrics[RESULT_METRIC]?.beyondSinceUs === undefined;

/** The reading that dates the result. */
export function newestOf<Reading extends InputReading>(readings: readonly Reading[]): Reading | undefined {
  let newest: Reading | undefined;
  for (const reading of readings) if (newest === undefined || reading.timeUs > newest.timeUs) newest = reading;
  return newest;
}

export function readingOf<Reading extends MetricReading>(readings: readonly Reading[], metric: string) {
  for (const reading of readings) if (reading.metric === metric) return reading;
  return undefined;
}

/** The readings of a formula's inputs, in the order of its metrics. */
export function heldInputsOf<Reading extends MetricReading>({ metrics }: FormulaProgram, held: readonly Reading[]) {
  const inputs: Reading[] = [];
  for (const metric of metrics) {
    const input = readingOf(held, metric);
    if (input !== undefined) inputs.push(input);
  }
  return inputs;
}

const values: number[] = [];

/** NaN if the result is unknown. */
export function resultAt({ inputs, evaluate }: FormulaProgram, readings: readonly MetricReading[], atUs: number) {
  let slot = 0;
  for (const input of inputs) values[slot++] = inputValueAt(input, readingOf(readings, input.metric), atUs);
  return evaluate(values);
}

/**
 * What a known result keeps for its timers: its inputs, and when it becomes unknown without further readings. An input
 * that expires can make a result unknown, but never changes it, so expiry needs no timer of its own.
 */
export function retainedInputsOf(
  program: FormulaProgram,
  readings: readonly MetricReading[],
  atUs: number,
): Pick<RetainedReading, 'inputs' | 'unknownFromUs'> {
  let firstUs = Infinity;
  for (const input of program.inputs) {
    const reading = input.maxAgeUs === Infinity ? undefined : readingOf(readings, input.metric);
    const expiryUs = reading === undefined ? Infinity : expiryUsOf(input, reading);
    if (expiryUs > atUs && expiryUs < firstUs && Number.isNaN(resultAt(program, readings, expiryUs)))
      firstUs = expiryUs;
  }
  const inputs = readings.map(({ metric, timeUs, value, unit }) => ({ metric, timeUs, value, unit }));
  return { inputs, unknownFromUs: firstUs === Infinity ? undefined : firstUs };
}

function transitionEvidenceOf(rule: FormulaRule, { readings, measure, sinceUs }: TransitionFacts): FormulaEvidence {
  const evidence = formulaEvidenceOf(rule, readings);
  if (Number.isNaN(measure)) evidence.is_outdated = true;
  if (sinceUs !== undefined) evidence.since_us = sinceUs;
  return evidence;
}

export function formulaEvidenceOf(rule: FormulaRule, readings: readonly MetricReading[]): FormulaEvidence {
  const program = programOf(rule);
  const { inputs } = formulaOutcomeAt(
    program,
    (metric) => readingOf(readings, metric),
    newestOf(readings)?.timeUs ?? 0,
  );
  return {
    text: rule.formula,
    is_condition: program.isCondition,
    ...(rule.unit !== undefined && { unit: rule.unit }),
    inputs: inputs.map(({ input: { name, metric }, value = null, unit }) =>
      unit === undefined ? { name, metric, value } : { name, metric, value, unit },
    ),
  };
}
