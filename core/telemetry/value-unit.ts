/** Decides the one unit in which people read a value. Everything that shows or asks for a number only converts to it. */
import {
  compatibleUnits,
  converterBetween,
  isSameScale,
  NO_CONVERSION,
  suggestUnit,
  type UnitConverter,
} from './unit-conversion.ts';

export const TEMPERATURE_UNITS = ['Cel', 'degF'] as const;

/** The candidates for a value's display unit, in the order of their precedence. */
export interface UnitChoices {
  readonly chosenUnit?: string | null | undefined;
  /** The installation's preference. */
  readonly temperatureUnit?: string | null | undefined;
  /** The unit that the sensor states, or else the familiar unit of its first reading other than zero. */
  readonly describedUnit?: string | null | undefined;
}

export interface ValueUnit extends UnitChoices {
  readonly name: string;
  /** The stored unit. */
  readonly unit: string | null;
}

export function displayUnitOf({ name, unit, chosenUnit, temperatureUnit, describedUnit }: ValueUnit): string | null {
  if (unit === null) return null;
  // A value in kelvin may be a difference or a colour.
  const preferred = unit === 'Cel' ? temperatureUnit : undefined;
  const first = [chosenUnit, preferred, describedUnit].find((each) => each && converterBetween(unit, each));
  const shown = first ?? familiarUnitOf(unit, name);
  return isSameScale(unit, shown) ? unit : shown;
}

const CONCENTRATION = /co2|voc|ppm|ch4|nh3|h2s|no2|so2|(?:^|[_.-])(?:co|o3|gas)(?:$|[_.-])/i;
const SMALLEST_AIR_PRESSURE_PA = 10_000;
const SMALLEST_PERCENTAGE = 0.005;
const DENSITY_KG_M3 = { largestInAir: 1e-5, largestInWater: 0.1 };

/** Whether the familiar unit for this stored unit depends on the size of the readings. */
export const dependsOnSize = (unit: string | null): unit is string => unit === 'Pa' || unit === '/' || unit === 'kg/m3';

/**
 * The unit in which people usually read a value that is stored in a primary SenML unit, such as hPa for Pa.
 * @param size the magnitude of a reading other than zero, if one is known
 */
export function familiarUnitOf(unit: string, metric: string, size?: number): string {
  switch (unit) {
    case 'Pa':
      return size !== undefined && size < SMALLEST_AIR_PRESSURE_PA ? unit : 'hPa';
    case '/':
      return CONCENTRATION.test(metric) || (size !== undefined && size < SMALLEST_PERCENTAGE) ? 'ppm' : '/100';
    case 'kg/m3':
      if (size === undefined || size < DENSITY_KG_M3.largestInAir) return 'ug/m3';
      return size < DENSITY_KG_M3.largestInWater ? 'mg/l' : unit;
    case 'J':
      return 'kWh';
    case 'dBW':
      return 'dBm';
    default:
      return unit;
  }
}

export interface UnitDisplay extends UnitConverter {
  readonly unit: string | null;
}

/** Shows numbers that are in `unit` in a value's display unit, or as they are if that is unknown or of another quantity. */
export function displayIn(unit: string | null, displayUnit: string | null | undefined): UnitDisplay {
  const converter = unit && displayUnit ? converterBetween(unit, displayUnit) : undefined;
  return converter === undefined ? { unit, ...NO_CONVERSION } : { unit: displayUnit ?? unit, ...converter };
}

const MAX_SUGGESTED_UNITS = 4;

/** Why somebody cannot use `wanted` for a metric that is stored in `stored`, and what to write. Undefined if they can. */
export function explainMisfit(
  wanted: string,
  metric: string,
  stored: string,
  shown: string | null,
): string | undefined {
  if (converterBetween(stored, wanted) !== undefined) return undefined;
  const meant = suggestUnit(wanted);
  const fitting = [...new Set([shown ?? stored, ...compatibleUnits(stored)])].slice(0, MAX_SUGGESTED_UNITS);
  const advice = meant && converterBetween(stored, meant) ? `write ${meant}` : `use one of ${fitting.join(', ')}`;
  return `${wanted} is a unit of another quantity than ${metric}: ${advice}`;
}
