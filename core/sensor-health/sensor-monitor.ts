import type { ReadingColumns } from '../detection/state/reading-columns.ts';
import type { DerivedAcceleration } from '../detection/signal/geophone.ts';
import { sampleClockOffset } from '../telemetry/clock-offset.ts';
import { showsInterval } from '../telemetry/expected-interval.ts';
import {
  isDelayedEnvelope,
  LATE_READING_THRESHOLD_US,
  MAX_METRICS_PER_DEVICE,
  type EnvelopeTimes,
} from '../telemetry/reading.ts';
import { AxisStatsWindow, type AxisWindowState } from './axis-window.ts';
import { updateBattery, type BatteryState } from './battery.ts';
import { clockBehindMs, ClockMonitor, type ClockMonitorState } from './clock-monitor.ts';
import { recentDropCount, updateDroppedReadings, type DroppedReadings } from './dropped-readings.ts';
import {
  recordMetricReport,
  checkMetricOverdue,
  type MetricReportHistory,
  type OverdueMetric,
} from './metric-reports.ts';
import { updateAccelerometerHealth, type AccelerometerHealth } from './accelerometer-health.ts';
import { hasShownRhythm, updateReportCadence, learnedIntervalUs, type ReportCadence } from './report-interval.ts';
import { findSensorProblems, type SensorProblem, type SensorUsage } from './sensor-problems.ts';
import { SkippedReadingCounter, type SkippedReadings } from './skipped-readings.ts';

export interface ObservedPack extends EnvelopeTimes {
  readonly readings: ReadingColumns;
  /** Stands in for the accelerometer axes of a station that has only a geophone. */
  readonly derived?: DerivedAcceleration | undefined;
  /** The metrics that have a boolean value. */
  readonly switches?: readonly string[] | undefined;
  /** The metrics that have a text, which is not among the readings. */
  readonly nonNumeric?: readonly string[] | undefined;
}

/** The health state of one device. It is stored with the detection checkpoint. */
export interface SensorHealthState extends ClockMonitorState {
  readonly atUs: number;
  readonly axes?: readonly (AxisWindowState | null)[] | undefined;
  readonly motion?: AccelerometerHealth | undefined;
  readonly cadence?: ReportCadence | undefined;
  readonly hasSwitch?: boolean | undefined;
  /** The metrics whose last value was a boolean. */
  readonly switches?: readonly string[] | undefined;
  /** Reporting cadence of the metrics that rules read, other than the accelerometer axes. */
  readonly reports?: readonly MetricReportHistory[] | undefined;
  readonly dropped?: DroppedReadings | undefined;
  readonly battery?: BatteryState | undefined;
  readonly skipped: readonly SkippedReadings[];
  readonly problems: readonly SensorProblem[];
}

const AXES = ['acc_x', 'acc_y', 'acc_z'];
const WINDOW_US = 10e6;
/**
 * How long an accelerometer may repeat one value before it counts as stuck. One that has shown noise cannot be flat for
 * long. Others may be quieter than their resolution, especially if the firmware removes the offset and rounds to zero.
 */
const STUCK_AFTER_US = { lively: 20e6, zero: 120e6, other: 40e6 };

/** Tracks the health of one device. Each message costs a few additions per sample; the rest is done once per window. */
export class SensorHealthMonitor {
  readonly skips: SkippedReadingCounter;
  readonly clock: ClockMonitor;
  #atUs: number;
  #axes: (AxisStatsWindow | undefined)[] | undefined;
  #motion: AccelerometerHealth | undefined;
  #cadence: ReportCadence | undefined;
  #hasSwitch: boolean;
  #switches: readonly string[];
  readonly #reports: Map<string, MetricReportHistory>;
  #dropped: DroppedReadings | undefined;
  #battery: BatteryState | undefined;
  #problems: readonly SensorProblem[];
  #windowFromUs: number;
  #stuckUs: number | undefined;
  #isDue = false;
  #isVoter = false;

  constructor(state?: SensorHealthState) {
    this.skips = new SkippedReadingCounter(state?.skipped);
    this.#atUs = this.#windowFromUs = state?.atUs ?? 0;
    this.#axes = state?.axes?.map((axis) => (axis === null ? undefined : new AxisStatsWindow(axis)));
    this.#motion = state?.motion;
    this.#cadence = state?.cadence;
    this.#hasSwitch = state?.hasSwitch ?? false;
    this.#switches = state?.switches ?? [];
    this.#reports = new Map(state?.reports?.map((each) => [each.metric, each]));
    this.#dropped = state?.dropped;
    this.#battery = state?.battery;
    this.clock = new ClockMonitor(state);
    this.#problems = state?.problems ?? [];
    this.#stuckUs = this.#findStuckUs();
  }

  get state(): SensorHealthState {
    return {
      atUs: this.#atUs,
      axes: this.#axes?.map((axis) => axis?.state ?? null),
      motion: this.#motion,
      cadence: this.#cadence,
      hasSwitch: this.#hasSwitch || undefined,
      switches: this.#switches.length === 0 ? undefined : this.#switches,
      reports: this.#reports.size === 0 ? undefined : [...this.#reports.values()],
      dropped: this.#dropped,
      battery: this.#battery,
      ...this.clock.state,
      skipped: this.skips.entries,
      problems: this.#problems,
    };
  }

  /** Server time of the last message; 0 before the first. */
  get atUs(): number {
    return this.#atUs;
  }

  /** Time of the newest reading of the last report, by the device's clock. */
  get newestUs(): number {
    return this.#cadence?.lastUs ?? 0;
  }

  /** Undefined unless a rule reads the metric. */
  reportsOf(metric: string): MetricReportHistory | undefined {
    return this.#reports.get(metric);
  }

  get isStuck(): boolean {
    return this.#stuckUs !== undefined;
  }

  /**
   * The learned reporting interval. For an accelerometer or another quorum station, undefined until its second message.
   */
  get intervalUs(): number | undefined {
    if (this.#cadence === undefined) return undefined;
    if (this.#hasSwitch && this.#axes === undefined) return learnedIntervalUs(this.#cadence, true);
    const isStreaming = this.#axes !== undefined || this.#isVoter;
    if (!isStreaming) return learnedIntervalUs(this.#cadence, false);
    // A station has no heartbeat: its long intervals were outages.
    const { lastUs, gapsUs } = this.#cadence;
    return gapsUs.length === 0 ? undefined : learnedIntervalUs({ lastUs, gapsUs }, false);
  }

  get hasShownInterval(): boolean {
    if (this.#cadence === undefined) return false;
    // An accelerometer streams from its start, and does not sleep after a burst.
    return this.#axes === undefined ? hasShownRhythm(this.#cadence) : showsInterval(this.#cadence.gapsUs.length);
  }

  /** The regular metrics that rules read, and that the device has gone on without. */
  findOverdue(): readonly OverdueMetric[] {
    const found: OverdueMetric[] = [];
    for (const reports of this.#reports.values()) {
      const overdue = checkMetricOverdue(reports, this.newestUs);
      if (overdue !== undefined) found.push(overdue);
    }
    return found;
  }

  /** The metrics of a message and the axes of the device, which may arrive in other messages. */
  metricsWith({ readings }: ObservedPack): ReadonlySet<string> {
    const metrics = new Set(AXES.filter((_, index) => this.#axes?.[index] !== undefined));
    for (const metric of readings.presentMetrics()) metrics.add(metric);
    return metrics;
  }

  /** Excludes the time since the last message from gaps and cadence, because ingest was down. */
  interrupt(): void {
    this.clock.interrupt();
    for (const axis of this.#axes ?? []) axis?.interrupt();
    if (this.#cadence !== undefined) this.#cadence = { ...this.#cadence, lastUs: Infinity };
  }

  /**
   * Call after the rules have evaluated the message. Returns whether `assess` is due.
   *
   * @param isWatched whether a rule reads the metric
   */
  observe(pack: ObservedPack, isWatched: (metric: string) => boolean = () => false): boolean {
    const { createdUs, receivedUs, readings } = pack;
    const newestUs = readings.length === 0 ? undefined : readings.newestUs;
    this.#addSamples(pack);
    const isNewReport = this.#addReport(newestUs ?? createdUs, pack);
    this.#trackMetrics(pack, isNewReport, isWatched);
    const clockMs = sampleClockOffset({ createdUs, receivedUs, newestReadingUs: newestUs });
    if (clockMs !== undefined) this.clock.addSample(clockMs);
    this.#atUs = receivedUs;
    this.#trackSwitches(pack);
    const dropped = updateDroppedReadings(this.#dropped, readings, receivedUs);
    if (dropped !== this.#dropped) [this.#dropped, this.#isDue] = [dropped, true];
    const battery = updateBattery(this.#battery, readings);
    if (battery !== this.#battery) [this.#battery, this.#isDue] = [battery, true];
    if (Math.abs(receivedUs - this.#windowFromUs) >= WINDOW_US) this.#closeWindow(receivedUs);
    const wasStuck = this.isStuck;
    this.#stuckUs = this.#findStuckUs();
    const evaluated =
      pack.derived === undefined ? readings : { presentMetrics: () => [...readings.presentMetrics(), ...AXES] };
    if (this.skips.commit(evaluated, receivedUs) || wasStuck !== this.isStuck) this.#isDue = true;
    return this.#isDue;
  }

  assess(role: SensorUsage): void {
    this.#isDue = false;
    this.#isVoter = role.clockToleranceS !== undefined;
    const facts = {
      motion: this.#motion,
      stuckUs: this.#stuckUs,
      clockBehindMs: clockBehindMs(this.clock.state),
      droppedCount: recentDropCount(this.#dropped, this.#atUs),
      battery: this.#battery,
      skipped: this.skips.entries,
      overdue: this.findOverdue(),
    };
    const problems = findSensorProblems(facts, role);
    this.clock.updateCorrection(this.#isVoter && problems.some(({ kind }) => kind === 'clock'));
    this.#problems =
      this.clock.correctionUs === 0
        ? problems
        : problems.map((problem) => (problem.kind === 'clock' ? { ...problem, corrected: true } : problem));
  }

  #addSamples(pack: ObservedPack): void {
    if (isDelayedEnvelope(pack)) return;
    const { length, metrics, metricIds, timesUs, values } = pack.derived?.measured ?? pack.readings;
    const lateBeforeUs = pack.createdUs - LATE_READING_THRESHOLD_US;
    for (const [axis, metric] of AXES.entries()) {
      const id = metrics.indexOf(metric);
      if (id < 0) continue;
      let window = this.#axes?.[axis];
      for (let index = 0; index < length; index += 1) {
        if (metricIds[index] !== id) continue;
        const timeUs = timesUs[index] ?? 0;
        if (timeUs < lateBeforeUs) continue;
        window ??= (this.#axes ??= [undefined, undefined, undefined])[axis] = new AxisStatsWindow();
        // The clock was set back.
        if (window.lastUs - timeUs > LATE_READING_THRESHOLD_US) window.interrupt();
        window.add(timeUs, values[index] ?? 0);
      }
    }
  }

  /** Returns whether the message begins a new report, as opposed to continuing the previous one. */
  #addReport(newestUs: number, { createdUs }: ObservedPack): boolean {
    const before = this.#cadence;
    // After an interruption, or when the clock was set back, measure from this message.
    const isRestart = before !== undefined && before.lastUs - createdUs > LATE_READING_THRESHOLD_US;
    this.#cadence = isRestart ? { ...before, lastUs: newestUs } : updateReportCadence(before, newestUs);
    if (isRestart) {
      for (const [metric, each] of this.#reports) {
        if (!this.#isOverdue(metric) || each.lastUs > newestUs)
          this.#reports.set(metric, { ...each, lastUs: newestUs });
      }
    }
    return this.#cadence !== before;
  }

  #trackMetrics(
    { readings, nonNumeric }: ObservedPack,
    isNewReport: boolean,
    isWatched: (metric: string) => boolean,
  ): void {
    for (const [metric, each] of this.#reports) {
      if (!isWatched(metric)) this.#reports.delete(metric);
      else if (nonNumeric?.includes(metric) === true) {
        // A text is reported as skipped: the metric has not stopped.
        this.#reports.set(metric, { ...each, missed: 0 });
        if (this.#isOverdue(metric)) this.#isDue = true;
      } else if (isNewReport) this.#reports.set(metric, { ...each, missed: each.missed + 1 });
    }
    const pending = readings.metrics.filter((metric) => !AXES.includes(metric) && isWatched(metric));
    // Backwards: only the newest reading of each metric counts.
    for (let index = readings.length - 1; index >= 0 && pending.length > 0; index -= 1) {
      const metric = readings.metricAt(index);
      if (!pending.includes(metric)) continue;
      pending.splice(pending.indexOf(metric), 1);
      const { timeUs, value } = readings.at(index);
      this.#reports.set(metric, recordMetricReport(this.#reports.get(metric), metric, timeUs, value));
      if (this.#isOverdue(metric)) this.#isDue = true;
    }
  }

  #isOverdue(metric: string): boolean {
    return this.#problems.some((problem) => problem.kind === 'overdue' && problem.metric === metric);
  }

  #trackSwitches({ readings, switches }: ObservedPack): void {
    if (switches === undefined && this.#switches.length === 0) return;
    this.#hasSwitch = true;
    const before = this.#switches;
    const unchanged = before.filter((name) => !readings.presentMetrics().includes(name));
    this.#switches = [...unchanged, ...(switches ?? [])].slice(-MAX_METRICS_PER_DEVICE);
    if (this.#switches.length !== before.length) this.#isDue = true;
  }

  #closeWindow(nowUs: number): void {
    this.#windowFromUs = nowUs;
    this.#isDue = true;
    this.clock.closeWindow();
    const full = this.#axes?.flatMap((axis) => (axis?.isFull === true ? [axis.close()] : [])) ?? [];
    if (full.length > 0) this.#motion = updateAccelerometerHealth(this.#motion, full, nowUs);
  }

  #findStuckUs(): number | undefined {
    if (this.#axes === undefined) return undefined;
    let flatUs = Infinity;
    let isZero = true;
    for (const axis of this.#axes) {
      if (axis === undefined) continue;
      flatUs = Math.min(flatUs, axis.flatUs);
      isZero &&= axis.lastValue === 0;
    }
    const kindAtRest = isZero ? 'zero' : 'other';
    const kind = (this.#motion?.liveliness ?? 0) > 0 ? 'lively' : kindAtRest;
    return flatUs >= STUCK_AFTER_US[kind] ? flatUs : undefined;
  }
}
