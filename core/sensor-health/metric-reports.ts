/** Detects a metric that has stopped while its device keeps sending others, as with a dead probe. */
import { MISSED_REPORTS } from '../telemetry/expected-interval.ts';
import { updateReportCadence, hasRegularInterval, learnedIntervalUs, type ReportCadence } from './report-interval.ts';

export interface MetricReportHistory extends ReportCadence {
  readonly metric: string;
  readonly value: number;
  /** The last interval after which the value was unchanged. Undefined for a sensor that sends only changes. */
  readonly repeatUs?: number | undefined;
  readonly longestUs: number;
  /** Reports of the device without this metric since its last reading. */
  readonly missed: number;
}

export interface OverdueMetric {
  readonly metric: string;
  readonly silentUs: number;
  readonly intervalUs: number;
  /** The metric has repeated a value, so the sensor does not send only changes. */
  readonly isPeriodic: boolean;
}

const OVERDUE = { minUs: 30e6, reports: 2 };

export function recordMetricReport(
  before: MetricReportHistory | undefined,
  metric: string,
  timeUs: number,
  value: number,
): MetricReportHistory {
  if (before === undefined) return { metric, value, lastUs: timeUs, gapsUs: [], longestUs: 0, missed: 0 };
  const cadence = updateReportCadence(before, timeUs);
  if (cadence === before) return { ...before, value: timeUs < before.lastUs ? before.value : value, missed: 0 };
  const gapUs = timeUs - before.lastUs;
  const repeatUs = value === before.value ? gapUs : before.repeatUs;
  const longestUs = Math.max(before.longestUs, gapUs);
  // Object.assign: a spread would create a new V8 hidden class for every message.
  return Object.assign({}, cadence, { metric, value, repeatUs, longestUs, missed: 0 });
}

/** @param nowUs time of the device's newest reading, by its own clock */
export function checkMetricOverdue(reports: MetricReportHistory, nowUs: number): OverdueMetric | undefined {
  const { metric, value, lastUs, gapsUs, repeatUs, longestUs, missed } = reports;
  if (missed < OVERDUE.reports || !hasRegularInterval(gapsUs)) return undefined;
  // Alternating on/off values are changes, however regular they are.
  if (repeatUs === undefined && (value === 0 || value === 1)) return undefined;
  const intervalUs = Math.max(learnedIntervalUs(reports, false), repeatUs ?? longestUs);
  const silentUs = nowUs - lastUs;
  const isOverdue = silentUs > Math.max(OVERDUE.minUs, MISSED_REPORTS * intervalUs);
  return isOverdue ? { metric, silentUs, intervalUs, isPeriodic: repeatUs !== undefined } : undefined;
}
