/**
 * Learns after how long the values of one shard's devices are stale. It samples what detection holds every few seconds,
 * so it adds nothing to a message's cost. Faster series are stale after the minimum anyway.
 */
import { staleAfterS } from '../telemetry/stale.ts';
import { metricIntervalUs, recordMetricReport, sendsOnlyChanges, type MetricReportHistory } from './metric-reports.ts';
import { REGULAR_GAPS } from './report-interval.ts';
import type { SensorHealthMonitor } from './sensor-monitor.ts';

/** A series that is never further behind its device than this has no rhythm of its own, and takes no memory. */
const IN_STEP_US = 5e6;
/** Smaller changes are not worth a write. */
const NOTICEABLE_RATIO = 1.25;

interface CurrentValue {
  readonly metric: string;
  readonly timeUs: number;
  readonly value: number;
  readonly unit?: string | undefined;
}

interface SeriesRhythm {
  readonly metric: string;
  /** Null if it is the device's. */
  readonly staleAfterS: number | null;
  readonly sendsChanges: boolean;
  /** False while there are too few intervals to overrule what was learned before a restart. */
  readonly isSettled: boolean;
}

export interface DeviceRhythm {
  readonly device: string;
  readonly staleAfterS: number;
  readonly series: readonly SeriesRhythm[];
}

interface SampledDevice {
  /** Arrival of the last message that was sampled. */
  atUs: number;
  histories: Map<string, MetricReportHistory> | undefined;
  rhythm: DeviceRhythm | undefined;
}

export class RhythmLearner {
  /** Rhythms that have changed, by device. The caller deletes those that it has stored. */
  readonly unsaved = new Map<string, DeviceRhythm>();
  readonly #sampled = new WeakMap<SensorHealthMonitor, SampledDevice>();

  /** Whether the device has sent a message since its last sample. */
  isDue(monitor: SensorHealthMonitor): boolean {
    return this.#sampled.get(monitor)?.atUs !== monitor.atUs;
  }

  sample(device: string, monitor: SensorHealthMonitor, values: readonly CurrentValue[]): void {
    const sampled = this.#sampled.get(monitor) ?? { atUs: 0, histories: undefined, rhythm: undefined };
    this.#sampled.set(monitor, sampled);
    sampled.atUs = monitor.atUs;
    const { intervalUs, newestUs } = monitor;
    if (intervalUs === undefined) return;
    const deviceS = Math.round(staleAfterS(intervalUs));
    const series: SeriesRhythm[] = [];
    for (const value of values) {
      const isBehind = newestUs - value.timeUs > IN_STEP_US;
      const history = monitor.reportsOf(value.metric) ?? follow(sampled, value, isBehind);
      // A first reading may not be stored yet, and so may have no row to write to.
      if (history !== undefined && (isBehind || history.gapsUs.length > 0))
        series.push(rhythmOf(history, value, deviceS));
    }
    const rhythm = { device, staleAfterS: deviceS, series };
    if (sampled.rhythm !== undefined && isAlike(sampled.rhythm, rhythm)) return;
    sampled.rhythm = rhythm;
    this.unsaved.set(device, rhythm);
  }
}

/** The history of a series that no rule watches, from the first time that it fell behind its device. */
function follow(sampled: SampledDevice, current: CurrentValue, isBehind: boolean): MetricReportHistory | undefined {
  const { metric, timeUs, value } = current;
  const known = sampled.histories?.get(metric);
  if (known === undefined ? !isBehind : known.lastUs === timeUs) return known;
  // After the device's clock was set back, the intervals go on from the new time.
  const before = known !== undefined && known.lastUs > timeUs ? { ...known, lastUs: timeUs } : known;
  const history = recordMetricReport(before, metric, timeUs, value);
  (sampled.histories ??= new Map()).set(metric, history);
  return history;
}

function rhythmOf(history: MetricReportHistory, { metric, unit }: CurrentValue, deviceS: number): SeriesRhythm {
  const ownS = history.gapsUs.length === 0 ? deviceS : Math.round(staleAfterS(metricIntervalUs(history)));
  return {
    metric,
    staleAfterS: isClose(ownS, deviceS) ? null : ownS,
    sendsChanges: sendsOnlyChanges(history, unit),
    isSettled: history.gapsUs.length >= REGULAR_GAPS,
  };
}

function isClose(a: number | null, b: number | null): boolean {
  return a === null || b === null ? a === b : Math.max(a / b, b / a) <= NOTICEABLE_RATIO;
}

function isAlike(before: DeviceRhythm, after: DeviceRhythm): boolean {
  const isKnown = (series: SeriesRhythm): boolean =>
    before.series.some(
      (known) =>
        known.metric === series.metric &&
        known.sendsChanges === series.sendsChanges &&
        known.isSettled === series.isSettled &&
        isClose(known.staleAfterS, series.staleAfterS),
    );
  return isClose(before.staleAfterS, after.staleAfterS) && after.series.every(isKnown);
}
