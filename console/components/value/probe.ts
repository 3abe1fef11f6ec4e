import type { Limit } from '../../../contracts/api/limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { displayIn, type UnitDisplay } from '../../../core/telemetry/value-unit.ts';

/** The latest reading of a metric. Without a reading, `value` only gives its type. */
export interface Probe {
  readonly metric: string;
  readonly unit: string | null;
  readonly display_unit?: string | undefined;
  readonly value: number | boolean | string;
  readonly counter?: true | undefined;
  /** The unit of the limit in force, which labels a value that is stored without one. */
  readonly limitUnit?: string | null | undefined;
}

export const displayUnitOfProbe = ({ unit, display_unit: displayUnit, limitUnit = null }: Probe): UnitDisplay =>
  displayIn(unit ?? limitUnit, displayUnit);

/** Whether the limit's unit is one of another quantity than the value's, so that it cannot alert. */
export const isInOtherUnit = (limit: Pick<Limit, 'unit'>, { unit }: Pick<Probe, 'unit'>): boolean =>
  limit.unit !== null && unit !== null && converterBetween(unit, limit.unit) === undefined;

const TEMPERATURE_NAME = /temp/i;

/** A number without a unit counts by its name. A device's own temperature does not. */
export const isTemperature = ({ metric, unit, value }: Probe): boolean =>
  typeof value === 'number' &&
  metric !== 'device_temperature' &&
  (unit === null ? TEMPERATURE_NAME.test(metric) : converterBetween(unit, 'Cel') !== undefined);

/** The offline switch is edited like a limit, but watches no particular value. */
export const isOfflineProbe = ({ metric }: Probe): boolean => metric === ANY_METRIC;

export const canHaveLimits = ({ value }: Probe): boolean => typeof value !== 'string';
