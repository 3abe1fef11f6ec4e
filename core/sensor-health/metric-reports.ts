/** Detects a metric that has stopped while its device keeps sending others, as with a dead probe. */
import { staleAfterS } from '../telemetry/stale.ts';
import {
  updateReportCadence,
  hasRegularInterval,
  hasShownRhythm,
  learnedIntervalUs,
  REGULAR_GAPS,
  type ReportCadence,
} from './report-interval.ts';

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

/** Reports of the device that must have left the metric out. */
const OVERDUE_REPORTS = 2;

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

/** A repeated value shows the heartbeat. Without one, the longest silence so far stands for it. */
export function metricIntervalUs(reports: MetricReportHistory): number {
  return Math.max(learnedIntervalUs(reports, false), reports.repeatUs ?? reports.longestUs);
}

/** @param unit a value of 0 or 1 that has one is a measurement, and not off or on */
export function sendsOnlyChanges({ value, gapsUs, repeatUs }: MetricReportHistory, unit?: string): boolean {
  const hasRepeated = repeatUs !== undefined;
  // Alternating on/off values are changes, however regular they are.
  if (unit === undefined && (value === 0 || value === 1)) return !hasRepeated || !hasRegularInterval(gapsUs);
  return !hasRepeated && gapsUs.length >= REGULAR_GAPS && !hasRegularInterval(gapsUs);
}

/**
 * A stale metric counts as a fault only if it was regular.
 *
 * @param nowUs time of the device's newest reading, by its own clock
 */
export function checkMetricOverdue(reports: MetricReportHistory, nowUs: number): OverdueMetric | undefined {
  const { metric, lastUs, gapsUs, repeatUs, missed } = reports;
  if (missed < OVERDUE_REPORTS || !hasShownRhythm(reports)) return undefined;
  const intervalUs = metricIntervalUs(reports);
  const silentUs = nowUs - lastUs;
  const isOverdue =
    silentUs > staleAfterS(intervalUs) * 1e6 && hasRegularInterval(gapsUs) && !sendsOnlyChanges(reports);
  return isOverdue ? { metric, silentUs, intervalUs, isPeriodic: repeatUs !== undefined } : undefined;
}
