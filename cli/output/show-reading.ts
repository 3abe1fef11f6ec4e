import { displayIn } from '../../core/telemetry/value-unit.ts';
import { roundReading } from '../../core/text/shown-numbers.ts';

/** A unit as `--unit` takes it. */
export const spellUnit = (unit: string | null): string => (unit === '/100' ? '%' : (unit ?? ''));

/** The cells of a reading and its unit, converted to its display unit. A reading in its stored unit keeps all its digits. */
export function readingCells(
  value: number | string | boolean | null,
  unit: string | null,
  displayUnit: string | undefined,
): readonly [value: string, unit: string] {
  const display = displayIn(unit, displayUnit);
  const isConverted = typeof value === 'number' && display.unit !== unit;
  return [
    String(isConverted ? roundReading(display.convert(value), display.unit) : (value ?? '')),
    spellUnit(display.unit),
  ];
}
