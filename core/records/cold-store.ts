/** Tells a cold store from a room by its limits, so that terms such as MKT appear only where they apply. */
import { converterBetween } from '../telemetry/unit-conversion.ts';

/** The top of the pharmacopoeias' "cool" range. No room for people or machines has so low an upper limit. */
const MAX_COLD_LIMIT_CEL = 15;

/** Only the upper limit tells: a low one may be a frost warning. */
export function isColdUpperLimit(limit: unknown, unit: unknown): boolean {
  if (typeof limit !== 'number' || typeof unit !== 'string') return false;
  const limitCel = converterBetween(unit, 'Cel')?.convert(limit);
  return limitCel !== undefined && limitCel <= MAX_COLD_LIMIT_CEL;
}

interface RecordedMetric {
  readonly unit: string | null;
  readonly limits: readonly { readonly max: number | null }[];
  readonly calibrations: readonly unknown[];
  readonly later_calibration?: unknown;
}

export const isColdMetric = ({ unit, limits, calibrations, later_calibration: later }: RecordedMetric): boolean =>
  calibrations.length > 0 || later !== undefined || limits.some(({ max }) => isColdUpperLimit(max, unit));
