/** Readings are stored in primary SenML units. People read hPa, ppm, % and, if they prefer, °F. */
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
const CONCENTRATION = /co2|voc|ppm|ch4|nh3|h2s|no2|so2|(?:^|[_.-])(?:co|o3|gas)(?:$|[_.-])/i;

/**
 * Chooses the unit in which to show a value, or a series.
 * @param typical a representative value, such as the largest magnitude in a series
 * @param metric the metric's name, which tells whether a ratio is a concentration
 */
export function displayUnitOf(unit: string | null, typical: number, metric = ''): DisplayUnit {
  if (unit === null) return { unit, ...UNCHANGED };
  const shown = familiarUnitOf(unit, Math.abs(typical), metric);
  return { unit: shown, ...(converterBetween(unit, shown) ?? UNCHANGED) };
}

function familiarUnitOf(unit: string, size: number, metric: string): string {
  switch (unit) {
    case 'Cel':
    case 'degF':
      return temperatureUnit ?? unit;
    case 'Pa':
      return size >= 10_000 ? 'hPa' : unit;
    case '/':
      return CONCENTRATION.test(metric) || (size > 0 && size < 0.005) ? 'ppm' : '/100';
    case 'kg/m3':
      return size < 1e-5 ? 'ug/m3' : size < 0.1 ? 'mg/l' : unit;
    case 'J':
      return size >= 360_000 ? 'kWh' : unit;
    case 'dBW':
      return 'dBm';
    default:
      return unit;
  }
}
