/**
 * A deviation rule over several metrics needs one value of each per sample. Devices may send each axis in its own
 * message, or stamp the axes a little apart, so readings queue per axis until every axis has one, and are paired by
 * nearest time.
 */
import type { SkippedReadingRecorder } from '../../sensor-health/skipped-readings.ts';
import { LATE_READING_THRESHOLD_US } from '../../telemetry/reading.ts';
import { acceptsReadingAge, type ReadingStaleness } from '../state/reading-age.ts';
import { ReadingColumns } from '../state/reading-columns.ts';
import { axesOf, MAX_AXIS_SKEW_US } from '../kinds/deviation.ts';
import { ownProperty } from '../state/hysteresis.ts';
import type { DeviationRule, DeviceRule } from '../rules/rule.ts';

interface PendingAxis {
  readonly unit?: string | undefined;
  /** Sorted by time. */
  readonly samples: readonly (readonly [timeUs: number, value: number])[];
}

/** Readings that are waiting for the other axes, by metric. */
export type PendingAxisReadings = Readonly<Record<string, PendingAxis>>;

export interface AlignedSamples {
  /**
   * Complete samples, valid until the next call: the rule's axes in turn, all with the time of the earliest and the
   * rank of the reading that completed the sample.
   */
  readonly readings: ReadingColumns;
  readonly pending: PendingAxisReadings | undefined;
}

export interface AxisAlignmentContext {
  /** Time of the newest sample that the rule has evaluated. */
  readonly evaluatedUs: number;
  /** Latest plausible reading time. Queued readings after it were dated in the future, and are dropped. */
  readonly reachedUs: number;
  readonly ageOf: (timeUs: number) => ReadingStaleness | undefined;
  readonly skips: SkippedReadingRecorder | undefined;
}

/** An axis may be this many of its messages ahead of the others. */
const MAX_LEAD = { messages: 5, minSamples: 64, maxSamples: 2000 };

/** With `lateness_s`, the reorder buffer sorts readings instead: see kinds/deviation.ts. */
export function needsAxisAlignment(rule: DeviceRule): rule is DeviationRule {
  return rule.kind === 'deviation' && rule.scope.metrics.length > 1 && rule.lateness_s === 0;
}

const output = new ReadingColumns();
/** One reusable buffer for each axis. */
const buffers: ReadingColumns[] = [];

export function alignAxes(
  rule: DeviationRule,
  before: PendingAxisReadings | undefined,
  message: ReadingColumns,
  context: AxisAlignmentContext,
): AlignedSamples {
  const metrics = axesOf(rule);
  const queues = metrics.map((metric, axis) => {
    const queue = new AxisQueue(metric, (buffers[axis] ??= new ReadingColumns()));
    const pending = before && ownProperty(before, metric);
    if (pending !== undefined) queue.restore(pending, message, context);
    queue.enqueue(rule, message, context);
    return queue;
  });
  output.reset({ device: message.device, metrics, units: queues.map(({ unit }) => unit), positions: [] });
  pairSamples(queues);
  let pending: Record<string, PendingAxis> | undefined;
  for (const queue of queues) {
    const { metric, unit } = queue;
    const samples = queue.takeRest();
    if (queue.dropped > 0) context.skips?.skip(rule.id, 'missing_axis', metric, queue.dropped);
    if (samples.length > 0) (pending ??= {})[metric] = { unit, samples };
  }
  return { readings: output, pending };
}

/** Moves complete samples to `output` and drops unmatched readings, until a queue is empty. */
function pairSamples(queues: readonly AxisQueue[]): void {
  for (;;) {
    let earliestUs = Infinity;
    let latestUs = -Infinity;
    let rank = 0;
    for (const { readings, next } of queues) {
      if (next === readings.length) return;
      const timeUs = readings.timesUs[next] ?? 0;
      if (timeUs < earliestUs) earliestUs = timeUs;
      if (timeUs > latestUs) latestUs = timeUs;
      rank = Math.max(rank, readings.ranks[next] ?? 0);
    }
    if (earliestUs < latestUs && dropUnmatched(queues, latestUs)) continue;
    for (let axis = 0; axis < queues.length; axis += 1) {
      const queue = queues[axis];
      if (queue !== undefined) output.push(axis, earliestUs, queue.readings.values[queue.next++] ?? 0, rank);
    }
  }
}

/** Drops the first head that is too far behind the latest, or whose successor is closer to it. */
function dropUnmatched(queues: readonly AxisQueue[], latestUs: number): boolean {
  for (const queue of queues) {
    const behindUs = latestUs - queue.timeAt(0);
    if (behindUs <= MAX_AXIS_SKEW_US && Math.abs(queue.timeAt(1) - latestUs) >= behindUs) continue;
    queue.drop();
    return true;
  }
  return false;
}

/** The readings of one axis in time order: those left from earlier messages, and those of the current one. */
class AxisQueue {
  readonly metric: string;
  readonly readings: ReadingColumns;
  unit: string | undefined = undefined;
  /** Index of the head. */
  next = 0;
  dropped = 0;
  #added = 0;

  constructor(metric: string, buffer: ReadingColumns) {
    this.metric = metric;
    this.readings = buffer;
    buffer.length = 0;
  }

  restore(
    { unit, samples }: PendingAxis,
    message: ReadingColumns,
    { evaluatedUs, reachedUs }: AxisAlignmentContext,
  ): void {
    const horizonUs = Math.max(reachedUs, message.timesUs[message.length - 1] ?? 0) + MAX_AXIS_SKEW_US;
    this.unit = unit;
    for (const [timeUs, value] of samples) {
      if (timeUs > evaluatedUs && timeUs <= horizonUs) this.readings.push(0, timeUs, value, 0);
    }
  }

  enqueue(rule: DeviationRule, message: ReadingColumns, { evaluatedUs, ageOf, skips }: AxisAlignmentContext): void {
    const { metric, readings } = this;
    const { length, metricIds, timesUs, values, ranks } = message;
    const id = message.metrics.indexOf(metric);
    const restored = readings.length;
    // The message is sorted, so all readings after the first accepted one are recent enough too.
    let isRecent = false;
    let place = 0;
    let previousUs = -Infinity;
    for (let index = 0; index < length; index += 1) {
      if (metricIds[index] !== id) continue;
      const timeUs = timesUs[index] ?? 0;
      if (!isRecent) {
        const age = ageOf(timeUs);
        isRecent = age === undefined || acceptsReadingAge(rule, age);
      }
      while (place < restored && (readings.timesUs[place] ?? 0) < timeUs) place += 1;
      const isQueued = timeUs === previousUs || (place < restored && readings.timesUs[place] === timeUs);
      if (!isRecent) skips?.skip(rule.id, 'late', metric);
      else if (timeUs < evaluatedUs) skips?.skip(rule.id, 'out_of_order', metric);
      else if (timeUs === evaluatedUs || isQueued) skips?.skip(rule.id, 'same_time', metric);
      else readings.push(0, (previousUs = timeUs), values[index] ?? 0, ranks[index] ?? 0);
    }
    this.#added = readings.length - restored;
    if (this.#added > 0) this.unit = message.units[id] ?? undefined;
    if (restored > 0) readings.sortByTime(true);
  }

  /** Time of the reading `offset` places behind the head; Infinity beyond the end of the queue. */
  timeAt(offset: number): number {
    const index = this.next + offset;
    return index < this.readings.length ? (this.readings.timesUs[index] ?? 0) : Infinity;
  }

  drop(): void {
    this.next += 1;
    this.dropped += 1;
  }

  /** Returns the readings that keep waiting, after dropping those that exceed the allowed lead or age. */
  takeRest(): PendingAxis['samples'] {
    const { length, timesUs, values } = this.readings;
    const { messages, minSamples, maxSamples } = MAX_LEAD;
    const capacity =
      this.#added === 0 ? maxSamples : Math.min(maxSamples, Math.max(minSamples, messages * this.#added));
    const oldestUs = (timesUs[length - 1] ?? 0) - LATE_READING_THRESHOLD_US;
    while (length - this.next > capacity || this.timeAt(0) < oldestUs) this.drop();
    const rest: [number, number][] = [];
    for (let index = this.next; index < length; index += 1) rest.push([timesUs[index] ?? 0, values[index] ?? 0]);
    return rest;
  }
}
