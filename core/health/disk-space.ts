import { DAY_S, HOUR_S } from '../time/units.ts';

const WARNING_DAYS = 30;
const PROBLEM_DAYS = 3;
/** A shorter measurement may be a burst, such as an import, so it only ever warns. */
const RELIABLE_AFTER_S = 3600;
const MIN_FREE_BYTES = 200_000_000;
/** New tables and partitions take their first pages at once: about 2 MB, which is a tenth of this. */
const TREND_FROM_BYTES = 20_000_000;
/** Over this long, those first pages add less than 10 MB a day to the rate. */
const TREND_AFTER_S = 6 * HOUR_S;

export interface GrowthRate {
  readonly bytesPerDay: number;
  /** Uptime that the rate is based on. */
  readonly measuredS: number;
  /** Measured while the demo was filling up to its cap. */
  readonly isTemporary: boolean;
}

export interface DiskForecast {
  readonly level: 'ok' | 'warning' | 'problem';
  /** Undefined if the disk is already full, or if the database is not known to keep growing. */
  readonly daysLeft?: number | undefined;
}

export const measuredBytesOf = ({ bytesPerDay, measuredS }: GrowthRate): number => (bytesPerDay * measuredS) / DAY_S;

/** Whether the database has grown by enough, or was measured for long enough, to tell its growth from a single step. */
export const isTrend = (rate: GrowthRate): boolean =>
  measuredBytesOf(rate) >= TREND_FROM_BYTES || rate.measuredS >= TREND_AFTER_S;

/** Forecasts when the database's disk will be full. */
export function forecastDiskSpace(freeBytes: number, rate: GrowthRate | undefined): DiskForecast {
  if (freeBytes < MIN_FREE_BYTES) return { level: 'problem' };
  if (rate === undefined || rate.isTemporary || rate.bytesPerDay <= 0) return { level: 'ok' };
  const daysLeft = freeBytes / rate.bytesPerDay;
  // With little time left, a false warning costs less than a late one.
  if (!isTrend(rate) && daysLeft >= PROBLEM_DAYS) return { level: 'ok' };
  if (daysLeft >= WARNING_DAYS) return { level: 'ok', daysLeft };
  return { level: daysLeft < PROBLEM_DAYS && rate.measuredS >= RELIABLE_AFTER_S ? 'problem' : 'warning', daysLeft };
}
