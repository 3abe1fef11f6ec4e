import type { Limit } from '../../../contracts/api/limits.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { displayUnitForLimit, type DisplayUnit } from '../../format/display-units.ts';

/** The latest reading of a metric. */
export interface Probe {
  readonly metric: string;
  readonly unit: string | null;
  readonly value: number | boolean | string;
  /** The unit of the limit in force. */
  readonly limitUnit?: string | null | undefined;
}

export const displayUnitOfProbe = ({ metric, unit, value, limitUnit }: Probe): DisplayUnit =>
  displayUnitForLimit(unit, limitUnit, Number(value), metric);

/** Whether the limit's unit is one of another quantity than the value's, so that it cannot alert. */
export const isInOtherUnit = (limit: Pick<Limit, 'unit'>, { unit }: Pick<Probe, 'unit'>): boolean =>
  limit.unit !== null && unit !== null && converterBetween(unit, limit.unit) === undefined;

const TEMPERATURE_NAME = /temp/i;

/** A number without a unit counts by its name. A device's own temperature does not. */
export const isTemperature = ({ metric, unit, value }: Probe): boolean =>
  typeof value === 'number' &&
  metric !== 'device_temperature' &&
  (unit === null ? TEMPERATURE_NAME.test(metric) : converterBetween(unit, 'Cel') !== undefined);

export const canHaveLimits = ({ value }: Probe): boolean => typeof value !== 'string';
