import type { Position } from '../../geo/position.ts';
import { isVoided, type VoidedRange } from '../../records/voids.ts';
import { isDelayedEnvelope, isLateReading, type EnvelopeTimes } from '../../telemetry/reading.ts';
import { isAheadUs } from '../../time/clock-step.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { POSITION_METRIC } from '../state/reading-evaluation.ts';
import { runsLastingThrough, withRun, type HandedOverRun } from './handed-over-run.ts';

/** The newest reading of a series. It holds until a newer one arrives. */
export interface HeldValue {
  readonly metric: string;
  /** Unix microseconds, by the device's clock. */
  readonly timeUs: number;
  /** Unix microseconds, by the log's clock. */
  readonly arrivedUs: number;
  /** How long the device kept the reading before it sent it. */
  readonly ageUs: number;
  /** Calibrated. */
  readonly value: number;
  readonly unit?: string | undefined;
  /** Set only when `metric` is POSITION_METRIC. */
  readonly position?: Position | undefined;
  /** The series has sent a text with or after this reading, so its newest reading may be no number. */
  readonly hasText?: true | undefined;
}

/** All that is known of a device's series apart from any rule. */
export interface DeviceSeries {
  readonly values: readonly HeldValue[];
  readonly runs: readonly HandedOverRun[];
}

export interface SeriesMessage extends EnvelopeTimes {
  readonly arrivedUs: number;
  /** Calibrated. */
  readonly readings: ReadingColumns;
  /** The metrics that have a text or only a sum in the message. */
  readonly nonNumeric?: readonly string[] | undefined;
}

type MutableValue = { -readonly [Field in keyof HeldValue]: HeldValue[Field] };

interface SeriesRecord {
  readonly values: MutableValue[];
  runs: readonly HandedOverRun[];
}

/** The next sample replaces these within a second, so saving them would only slow the checkpoints. */
const WAVEFORM_METRICS: ReadonlySet<string> = new Set(['acc_x', 'acc_y', 'acc_z', 'vel_x', 'vel_y', 'vel_z']);
const NO_VALUES: readonly HeldValue[] = [];
const NO_INPUTS: ReadonlySet<string> = new Set();
const NO_RUNS: readonly HandedOverRun[] = [];

export const isHeldMetric = (metric: string): boolean => !WAVEFORM_METRICS.has(metric);

/** When the value was measured, by the log's clock. */
export const measuredUsOf = ({ arrivedUs, ageUs }: HeldValue): number => arrivedUs - ageUs;

/** The time on the clock of the value's device when the log's clock shows `nowUs`. */
export const deviceTimeUsOf = (held: HeldValue, nowUs: number): number =>
  held.timeUs + Math.max(0, Math.round(nowUs - measuredUsOf(held)));

/** Owns the current value of every series, whether or not a rule reads it. */
export class SeriesStore {
  readonly #byDevice = new Map<string, SeriesRecord>();
  readonly #changed = new Set<string>();

  constructor(saved: Iterable<readonly [device: string, series: DeviceSeries | undefined]> = []) {
    for (const [device, series] of saved) {
      if (series !== undefined) this.#byDevice.set(device, { values: [...series.values], runs: series.runs });
    }
  }

  devices(): Iterable<string> {
    return this.#byDevice.keys();
  }

  find(device: string): DeviceSeries | undefined {
    return this.#byDevice.get(device);
  }

  valuesOf(device: string): readonly HeldValue[] {
    return this.#byDevice.get(device)?.values ?? NO_VALUES;
  }

  valueOf(device: string, metric: string): HeldValue | undefined {
    return this.#byDevice.get(device)?.values.find((held) => held.metric === metric);
  }

  /**
   * Takes the newest reading of each metric from a message, unless a newer one is already held.
   *
   * @param reachedUs latest plausible reading time; a reading dated after it must not hide later ones
   * @param formulaInputs metrics that are held even if they are waveforms
   */
  record(device: string, message: SeriesMessage, reachedUs: number, formulaInputs = NO_INPUTS): void {
    const { readings, arrivedUs } = message;
    // The signing time of an envelope that waited in a queue says nothing about the device's clock.
    const sentUs = isDelayedEnvelope(message) ? message.receivedUs : message.createdUs;
    for (let id = 0; id < readings.metrics.length; id += 1) {
      const metric = readings.metrics[id] ?? '';
      const index = isHeldMetric(metric) || formulaInputs.has(metric) ? newestIndexOf(readings, id) : -1;
      if (index < 0) continue;
      const { timeUs, value, unit, position } = readings.at(index);
      // Geofence rules skip late positions, and must not meet them later as the held one.
      if (metric === POSITION_METRIC && isLateReading(timeUs, message)) continue;
      const series = this.#recordOf(device);
      const held = series.values.find((each) => each.metric === metric);
      const knownUs = held?.timeUs ?? -Infinity;
      if (timeUs <= knownUs) continue;
      if (series.runs.length > 0) series.runs = runsLastingThrough(series.runs, readings, metric, knownUs);
      const ageUs = Math.max(0, sentUs - timeUs);
      const next = { metric, timeUs: Math.min(timeUs, reachedUs), arrivedUs, ageUs, value, unit, position };
      if (held === undefined) series.values.push(next);
      else series.values[series.values.indexOf(held)] = next;
      this.#changed.add(device);
    }
    if (message.nonNumeric !== undefined) this.#markTexts(device, message.nonNumeric);
  }

  /** Adds a value from before this store's time, unless the series has one. */
  fill(device: string, held: HeldValue): void {
    if (this.valueOf(device, held.metric) !== undefined) return;
    this.#recordOf(device).values.push(held);
    this.#changed.add(device);
  }

  /** @param held the value of the run's series, in case only the ending watch has it */
  handOver(device: string, held: HeldValue, run: HandedOverRun): void {
    if (!isHeldMetric(run.metric)) return;
    this.fill(device, held);
    const series = this.#recordOf(device);
    series.runs = withRun(series.runs, run);
    this.#changed.add(device);
  }

  /** Drops the waveform values that no formula reads any more, because `record` no longer updates them. */
  forgetWaveforms(device: string, formulaInputs: ReadonlySet<string>): void {
    const series = this.#byDevice.get(device);
    const values = series?.values.filter(({ metric }) => isHeldMetric(metric) || formulaInputs.has(metric));
    if (series === undefined || values === undefined || values.length === series.values.length) return;
    this.#byDevice.set(device, { ...series, values });
    this.#changed.add(device);
  }

  /** Drops the deleted values, and the runs that depend on a deleted reading. */
  forgetVoided(device: string, voided: readonly VoidedRange[]): void {
    const series = this.#byDevice.get(device);
    if (series === undefined) return;
    const values = series.values.filter(({ metric, timeUs }) => !isVoided(voided, metric, timeUs));
    const runs = series.runs.filter(({ metric, sinceUs, peak }) =>
      [sinceUs, peak?.timeUs, this.valueOf(device, metric)?.timeUs].every((atUs) => !isVoided(voided, metric, atUs)),
    );
    this.#byDevice.set(device, { values, runs });
    this.#changed.add(device);
  }

  /** Makes all values of the device unknown. */
  forget(device: string): void {
    if (this.#byDevice.delete(device)) this.#changed.add(device);
  }

  /** Dates the values by a device clock that was set back, and before any reading that its next message may have. */
  followDeviceClock(device: string, { createdUs, arrivedUs, readings }: SeriesMessage): void {
    const series = this.#byDevice.get(device);
    if (series === undefined) return;
    const oldestUs = readings.length === 0 ? createdUs : (readings.timesUs[0] ?? createdUs);
    for (const held of series.values) {
      held.timeUs = Math.min(oldestUs - 1, Math.round(createdUs - (arrivedUs - measuredUsOf(held))));
    }
    series.runs = series.runs.map((run) => ({
      ...run,
      sinceUs: createdUs,
      peak: run.peak && { ...run.peak, timeUs: createdUs },
    }));
    this.#changed.add(device);
  }

  /** Moves arrivals that lie in the future back by `byUs`, after the log's clock was set back to `nowUs`. */
  followLogClock(nowUs: number, byUs: number): void {
    for (const [device, { values }] of this.#byDevice) {
      for (const held of values) {
        if (!isAheadUs(held.arrivedUs, nowUs)) continue;
        held.arrivedUs = Math.min(nowUs, held.arrivedUs - byUs);
        this.#changed.add(device);
      }
    }
  }

  /** Returns the devices whose series have changed since the last call; undefined for those that were forgotten. */
  takeChanged(): ReadonlyMap<string, DeviceSeries | undefined> {
    const changed = new Map<string, DeviceSeries | undefined>();
    for (const device of this.#changed) changed.set(device, this.#byDevice.get(device));
    this.#changed.clear();
    return changed;
  }

  #markTexts(device: string, metrics: readonly string[]): void {
    for (const held of this.#byDevice.get(device)?.values ?? []) {
      if (held.hasText === true || !metrics.includes(held.metric)) continue;
      held.hasText = true;
      this.#changed.add(device);
    }
  }

  #recordOf(device: string): SeriesRecord {
    let series = this.#byDevice.get(device);
    if (series === undefined) this.#byDevice.set(device, (series = { values: [], runs: NO_RUNS }));
    return series;
  }
}

/** Index of a metric's newest reading; of several with that time the first, which is the one that rules evaluate. */
function newestIndexOf({ length, metricIds, timesUs }: ReadingColumns, id: number): number {
  let newest = -1;
  for (let index = length - 1; index >= 0; index -= 1) {
    if (metricIds[index] !== id) continue;
    if (newest >= 0 && timesUs[index] !== timesUs[newest]) break;
    newest = index;
  }
  return newest;
}
