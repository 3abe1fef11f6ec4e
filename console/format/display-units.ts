/** Readings are stored in primary SenML units. People read hPa, ppm, % and, if they prefer, °F. */
import { familiarUnitOf } from '../../core/telemetry/value-unit.ts';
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
  const shown =
    (unit === 'Cel' || unit === 'degF' ? temperatureUnit : undefined) ??
    familiarUnitOf(unit, metric, Math.abs(typical) || undefined);
  return { unit: shown, ...(converterBetween(unit, shown) ?? UNCHANGED) };
}

/** Like `displayUnitOf`, but starts from the unit in which somebody wrote the value's limit, if that fits. */
export function displayUnitForLimit(
  unit: string | null,
  limitUnit: string | null | undefined,
  typical: number,
  metric: string,
): DisplayUnit {
  const chosen = limitUnit ?? unit;
  const toChosen = unit === null || chosen === null ? UNCHANGED : converterBetween(unit, chosen);
  if (toChosen === undefined) return displayUnitOf(unit, typical, metric);
  const display = displayUnitOf(chosen, toChosen.convert(typical), metric);
  return {
    unit: display.unit,
    convert: (value) => display.convert(toChosen.convert(value)),
    scale: (change) => display.scale(toChosen.scale(change)),
  };
}
