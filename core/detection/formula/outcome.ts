/** What a formula makes of the newest readings of its inputs. Detection, health and the editor all decide it here. */
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { InputReading } from './input-reading.ts';
import type { FormulaInput, FormulaProgram } from './program.ts';

export type InputStatus = 'known' | 'missing' | 'expired' | 'wrong-unit';

export interface InputOutcome {
  readonly input: FormulaInput;
  readonly status: InputStatus;
  readonly reading: InputReading | undefined;
  /** The value that the formula sees, in `unit`. Undefined unless the input is known. */
  readonly value: number | undefined;
  readonly unit: string | undefined;
}

export interface FormulaOutcome {
  /** Undefined if it is unknown: for lack of an input, or with all of them known, because it is not a number. */
  readonly result: number | undefined;
  readonly inputs: readonly InputOutcome[];
}

/** The first time at which a reading is too old. */
export const expiryUsOf = ({ maxAgeUs }: FormulaInput, { timeUs }: InputReading): number => timeUs + maxAgeUs + 1;

export function acceptsUnit({ unit }: FormulaInput, storedUnit: string | undefined): boolean {
  return unit === undefined || storedUnit === undefined || converterBetween(storedUnit, unit) !== undefined;
}

/** The value that the formula sees at a time; NaN if it is unknown. A reading without a unit is taken to have the input's. */
export function inputValueAt(input: FormulaInput, reading: InputReading | undefined, atUs: number): number {
  if (reading === undefined || atUs >= expiryUsOf(input, reading)) return NaN;
  const { value, unit } = reading;
  if (input.unit === undefined || unit === undefined) return value;
  return converterBetween(unit, input.unit)?.convert(value) ?? NaN;
}

/** @param atUs by the clock that dates the readings */
export function formulaOutcomeAt(
  program: FormulaProgram,
  readingOf: (metric: string) => InputReading | undefined,
  atUs: number,
): FormulaOutcome {
  const inputs = program.inputs.map((input): InputOutcome => {
    const reading = readingOf(input.metric);
    const status = statusOf(input, reading, atUs);
    const value = status === 'known' ? inputValueAt(input, reading, atUs) : undefined;
    return { input, status, reading, value, unit: input.unit ?? reading?.unit };
  });
  const result = program.evaluate(inputs.map(({ value }) => value ?? NaN));
  return { result: Number.isNaN(result) ? undefined : result, inputs };
}

function statusOf(input: FormulaInput, reading: InputReading | undefined, atUs: number): InputStatus {
  if (reading === undefined) return 'missing';
  if (!acceptsUnit(input, reading.unit)) return 'wrong-unit';
  return atUs < expiryUsOf(input, reading) ? 'known' : 'expired';
}
