/**
 * Lets stations that measure ground velocity take part in earthquake detection. Their velocity is differentiated, so
 * that trigger rules, ground-motion monitors and sensor health see only acceleration in m/s².
 */
import { ReadingColumns } from '../state/reading-columns.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import type { Rule } from '../rules/rule.ts';

/** In the order of `ACCELERATION_AXES`. */
export const VELOCITY_AXES: readonly string[] = ['vel_x', 'vel_y', 'vel_z'];
export const VERTICAL_VELOCITY = 'vel_z';
export const VELOCITY_UNIT = 'm/s';
const ACCELERATION_AXES: readonly string[] = ['acc_x', 'acc_y', 'acc_z'];
const VERTICAL = 2;
const HEADER = { metrics: ACCELERATION_AXES, units: ACCELERATION_AXES.map(() => 'm/s2'), positions: [] };

/** A new station's accelerometer has this long to show up, since it may be sent in other messages. */
const START_DELAY_US = 2e6;
/** A channel without samples for this long counts as absent. */
const CHANNEL_TIMEOUT_US = 30e6;
/** Velocity is not differentiated across a longer interval: that is a gap, or no seismometer. */
const MAX_INTERVAL_US = 110_000;
/** Far beyond any ground motion; keeps differences finite. */
const MAX_VELOCITY_M_S = 100;

/** Checkpointed state of one station. Times are Unix microseconds by its clock. */
export interface GeophoneState {
  sinceUs: number;
  /** Time of the latest acceleration sample that the station sent itself. */
  accelerometerUs?: number | undefined;
  /** The latest sample of each axis. */
  last: (readonly [timeUs: number, velocity: number] | null)[];
}

/** Acceleration derived from one message. Valid until the next message. */
export interface DerivedAcceleration {
  /** Only the axes that the station has. */
  readonly measured: ReadingColumns;
  /** With zeros for horizontal axes that the station lacks, because a rule waits for all of its axes. */
  readonly complete: ReadingColumns;
}

/** Whether a rule that watches acceleration also receives it from geophones. */
export function readsGeophones(rule: Rule): boolean {
  if (rule.kind !== 'deviation' || rule.emits !== 'trigger') return false;
  const { metrics } = rule.scope;
  return metrics.includes('acc_z') && metrics.every((metric) => ACCELERATION_AXES.includes(metric));
}

/** The metrics that a rule names, and those from which they can be derived. */
export function inputMetricsOf(rule: Rule): readonly string[] {
  const metrics = namedMetricsOf(rule);
  return readsGeophones(rule) ? [...metrics, ...VELOCITY_AXES] : metrics;
}

export class GeophoneDifferentiator {
  readonly #states: Map<string, GeophoneState>;
  readonly #changed = new Map<string, GeophoneState>();
  readonly #derived = { measured: new ReadingColumns(), complete: new ReadingColumns() };

  /** @param states by device */
  constructor(states: Iterable<readonly [string, GeophoneState]> = []) {
    this.#states = new Map(states);
  }

  /**
   * Differentiates the live samples, from `fromUs` to `untilUs`. Returns undefined while the station sends acceleration
   * itself: it has one vote, and an accelerometer does not clip in strong shaking as a geophone does.
   */
  derive(device: string, readings: ReadingColumns, fromUs: number, untilUs: number): DerivedAcceleration | undefined {
    const { metrics, units } = readings;
    let state = this.#states.get(device);
    if (state === undefined && units[metrics.indexOf(VERTICAL_VELOCITY)] !== VELOCITY_UNIT) return undefined;
    const indicesOf = (metric: string): number[] => liveIndices(readings, metrics.indexOf(metric), fromUs, untilUs);
    const axes = VELOCITY_AXES.map((metric) =>
      units[metrics.indexOf(metric)] === VELOCITY_UNIT ? indicesOf(metric) : [],
    );
    const [acceleration] = indicesOf('acc_z');
    const first = acceleration ?? axes.find((indices) => indices.length > 0)?.[0];
    if (first === undefined) return undefined;
    const nowUs = readings.timesUs[first] ?? 0;
    if (state === undefined) this.#states.set(device, (state = { sinceUs: nowUs, last: [null, null, null] }));
    this.#changed.set(device, state);
    if (acceleration !== undefined) state.accelerometerUs = nowUs;
    const isRecent = (timeUs = -Infinity): boolean => Math.abs(nowUs - timeUs) < CHANNEL_TIMEOUT_US;
    if (isRecent(state.accelerometerUs)) return undefined;

    const { measured, complete } = this.#derived;
    measured.reset({ device, ...HEADER });
    for (const [axis, indices] of axes.entries()) differentiate(state, axis, readings, indices, measured);
    if (measured.length === 0 || Math.abs(nowUs - state.sinceUs) < START_DELAY_US) return undefined;
    measured.sortByTime(true);
    const absent = [0, 1].filter((axis) => !isRecent(state.last[axis]?.[0]));
    complete.reset(measured);
    for (let index = 0; index < measured.length; index += 1) {
      const [axis = 0, timeUs = 0, rank] = [measured.metricIds[index], measured.timesUs[index], measured.ranks[index]];
      if (axis === VERTICAL) for (const other of absent) complete.push(other, timeUs, 0, rank);
      complete.push(axis, timeUs, measured.values[index] ?? 0, rank);
    }
    return this.#derived;
  }

  forget(device: string): void {
    this.#states.delete(device);
    this.#changed.delete(device);
  }

  /** States that have changed since the last call. They are live objects: serialise them at once. */
  takeChanged(): ReadonlyMap<string, GeophoneState> {
    const changed = new Map(this.#changed);
    this.#changed.clear();
    return changed;
  }
}

function liveIndices(readings: ReadingColumns, metricId: number, fromUs: number, untilUs: number): number[] {
  const { length, metricIds, timesUs } = readings;
  const indices: number[] = [];
  for (let index = 0; metricId >= 0 && index < length; index += 1) {
    const timeUs = timesUs[index] ?? 0;
    if (metricIds[index] === metricId && timeUs >= fromUs && timeUs <= untilUs) indices.push(index);
  }
  return indices;
}

/** Appends the backward differences of one axis. They are causal, and remove the digitizer's offset. */
function differentiate(
  state: GeophoneState,
  axis: number,
  { timesUs, values, ranks }: ReadingColumns,
  indices: readonly number[],
  output: ReadingColumns,
): void {
  if (indices.length === 0) return;
  // Timestamps jitter between messages, and dividing by too short an interval would make a spike.
  const spanUs = (timesUs[indices.at(-1) ?? 0] ?? 0) - (timesUs[indices[0] ?? 0] ?? 0);
  const secondUs = (timesUs[indices[1] ?? -1] ?? 0) - (timesUs[indices[0] ?? 0] ?? 0);
  const periodUs = indices.length > 1 ? Math.min(secondUs, spanUs / (indices.length - 1)) : 0;
  let [lastUs, last] = state.last[axis] ?? [-Infinity, 0];
  for (const index of indices) {
    const timeUs = timesUs[index] ?? 0;
    const velocity = Math.max(-MAX_VELOCITY_M_S, Math.min(MAX_VELOCITY_M_S, values[index] ?? 0));
    const elapsedUs = timeUs - lastUs;
    const intervalUs = elapsedUs < 1.5 * periodUs ? periodUs : elapsedUs;
    if (intervalUs > 0 && Math.abs(elapsedUs) <= MAX_INTERVAL_US)
      output.push(axis, timeUs, ((velocity - last) * 1e6) / intervalUs, ranks[index]);
    lastUs = timeUs;
    last = velocity;
  }
  state.last[axis] = [lastUs, last];
}
