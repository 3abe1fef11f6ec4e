/** Decides where the terms of cold stores appear: everywhere if an admin chose that use, and else where the data is cold. */
import { computed } from '@preact/signals';
import type { Alert } from '../../contracts/api/alerts.ts';
import type { Report, ReportMetric } from '../../contracts/api/records.ts';
import { converterBetween } from '../../core/telemetry/unit-conversion.ts';
import { monitors } from './overview.ts';

/** The top of the pharmacopoeias' "cool" range. No room for people or machines has so low an upper limit. */
const MAX_COLD_LIMIT_CEL = 15;

export const monitorsColdStore = computed(() => monitors.value === 'cold-store');

/** Only the upper limit tells: a low one may be a frost warning. */
export function isColdUpperLimit(limit: unknown, unit: unknown): boolean {
  if (typeof limit !== 'number' || typeof unit !== 'string') return false;
  const limitCel = converterBetween(unit, 'Cel')?.convert(limit);
  return limitCel !== undefined && limitCel <= MAX_COLD_LIMIT_CEL;
}

export const isColdRule = ({ kind, when, limit, unit }: Readonly<Record<string, unknown>>): boolean =>
  kind === 'threshold' && when === 'above' && isColdUpperLimit(limit, unit);

const isColdMetric = ({ unit, limits, calibrations, later_calibration: later }: ReportMetric): boolean =>
  calibrations.length > 0 || later !== undefined || limits.some(({ max }) => isColdUpperLimit(max, unit));

export const isColdStoreReport = ({ premises, devices }: Report): boolean =>
  monitorsColdStore.value || premises !== null || devices.some(({ metrics }) => metrics.some(isColdMetric));

export function isColdStoreAlert({ excursion }: Alert): boolean {
  const isTooHigh = excursion?.measure === 'value' && excursion.condition === 'above';
  return monitorsColdStore.value || (isTooHigh && isColdUpperLimit(excursion.threshold, excursion.unit));
}
