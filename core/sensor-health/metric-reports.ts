/** Finds a metric that has stopped while its device goes on sending others: a dead probe. */
import { addReport, hasHeartbeat, learnedIntervalUs, type Cadence } from './report-interval.ts';

export interface MetricReports extends Cadence {
  readonly metric: string;
  readonly value: number;
  /** The last gap after which the value was unchanged. A sensor that sends only changes has none. */
  readonly repeatUs?: number | undefined;
  readonly longestUs: number;
  /** Reports of the device without this metric since its last reading. */
  readonly missed: number;
}

export interface OverdueMetric {
  readonly metric: string;
  readonly silentUs: number;
  readonly intervalUs: number;
  /** It has repeated a value, so it does not send only changes. */
  readonly isPeriodic: boolean;
}

const OVERDUE = { intervals: 3, leastUs: 30e6, reports: 2 };

export function addReading(
  before: MetricReports | undefined,
  metric: string,
  timeUs: number,
  value: number,
): MetricReports {
  if (before === undefined) return { metric, value, lastUs: timeUs, gapsUs: [], longestUs: 0, missed: 0 };
  const cadence = addReport(before, timeUs);
  if (cadence === before) return { ...before, missed: 0 };
  const gapUs = timeUs - before.lastUs;
  const repeatUs = value === before.value ? gapUs : before.repeatUs;
  const longestUs = Math.max(before.longestUs, gapUs);
  return { metric, value, lastUs: timeUs, gapsUs: cadence.gapsUs, repeatUs, longestUs, missed: 0 };
}

/** @param nowUs the newest reading of the device, by its clock */
export function findOverdue(reports: MetricReports, nowUs: number): OverdueMetric | undefined {
  const { metric, value, lastUs, gapsUs, repeatUs, longestUs, missed } = reports;
  if (missed < OVERDUE.reports || !hasHeartbeat(gapsUs)) return undefined;
  // On and off in turn are changes, however regular.
  if (repeatUs === undefined && (value === 0 || value === 1)) return undefined;
  const intervalUs = Math.max(learnedIntervalUs(reports, false), repeatUs ?? longestUs);
  const silentUs = nowUs - lastUs;
  const isOverdue = silentUs > Math.max(OVERDUE.leastUs, OVERDUE.intervals * intervalUs);
  return isOverdue ? { metric, silentUs, intervalUs, isPeriodic: repeatUs !== undefined } : undefined;
}
