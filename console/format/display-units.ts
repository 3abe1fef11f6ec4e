/** Readings are stored in primary SenML units. People read hPa, ppm, % and, if they prefer, °F. */
import { familiarUnitOf } from '../../core/telemetry/familiar-unit.ts';
import { converterBetween, type UnitConverter } from '../../core/telemetry/unit-conversion.ts';

export type TemperatureUnit = 'Cel' | 'degF';

/** Undefined until the user chooses: each temperature then keeps the unit of its metric or rule. */
let temperatureUnit: TemperatureUnit | undefined;

export function setPreferredTemperatureUnit(unit: TemperatureUnit | undefined): void {
  temperatureUnit = unit;
}

export interface DisplayUnit extends UnitConverter {
  readonly unit: string | null;
}

const UNCHANGED: UnitConverter = { convert: (value) => value, scale: (change) => change };

/**
 * Chooses the unit in which to show a value, or a series.
 * @param typical a representative value, such as the largest magnitude in a series
 * @param metric the metric's name, which tells whether a ratio is a concentration
 */
export function displayUnitOf(unit: string | null, typical: number, metric = ''): DisplayUnit {
  if (unit === null) return { unit, ...UNCHANGED };
  const shown = familiarUnitOf(unit, Math.abs(typical), metric, temperatureUnit);
  return { unit: shown, ...(converterBetween(unit, shown) ?? UNCHANGED) };
}
