/**
 * A formula rule compares one measure with its limits: its result over the values that the series store holds. See
 * hysteresis.ts for the state machine, and engine/evaluate-formula.ts for when the result is computed.
 */
import type { FormulaEvidence } from '../../alerts/alert.ts';
import type { InputReading, MetricReading } from '../formula/input-reading.ts';
import { expiryUsOf, formulaOutcomeAt, inputValueAt } from '../formula/outcome.ts';
import { programOf, type FormulaProgram } from '../formula/program.ts';
import type { FormulaRule } from '../rules/rule.ts';
import { ownProperty, type HysteresisState, type RetainedReading } from '../state/hysteresis.ts';

/** Name of the measure. It is not a valid metric name, so it cannot collide. */
export const RESULT_METRIC = '@result';
export const RESULT_MEASURES: readonly string[] = [RESULT_METRIC];

/** Inputs have changed, and the result waits for others that may be about to arrive. */
export interface PendingResult {
  /** When the wait began, and when the result is computed at the latest, by the log's clock. */
  readonly arrivedUs: number;
  readonly dueUs: number;
  /** Time of the incomplete row's first reading, by the device's clock. Absent if the wait is for an upload. */
  readonly rowFromUs?: number | undefined;
}

export interface FormulaState extends HysteresisState {
  readonly kind: 'formula';
  readonly pending?: PendingResult | undefined;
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
