/**
 * A deviation rule over several metrics needs one value of each per sample. Devices may send each axis in its own message, or
 * stamp the axes a little apart, so readings queue per axis until every axis has one, and are paired by nearest time.
 */
import type { SkipRecorder } from '../../sensor-health/skipped-readings.ts';
import { LATE_AFTER_US } from '../../telemetry/reading.ts';
import type { ArrivedReading } from '../engine/arrived-reading.ts';
import { MAX_AXIS_SKEW_US } from '../kinds/deviation.ts';
import { ownProperty } from '../kinds/hysteresis.ts';
import { acceptsAge } from '../engine/reading-age.ts';
import type { DeviationRule, DeviceRule } from '../rules/rule.ts';

/** `origin` is the reading's rank in the current message; readings from earlier messages have none. */
type Queued = readonly [timeUs: number, value: number, origin?: number];

interface AxisQueue {
  readonly unit?: string | undefined;
  /** Sorted by time. */
  readonly samples: readonly Queued[];
}

/** Readings that are waiting for the other axes, by metric. */
export type PendingAxes = Readonly<Record<string, AxisQueue>>;

export interface Aligned {
  /** Whole samples: the metrics in the order of the rule, all with the time of the earliest. */
  readonly readings: readonly ArrivedReading[];
  /** For each of those, the index in the pack of the reading that completed its sample. */
  readonly origins: readonly number[];
  readonly pending: PendingAxes | undefined;
}

export interface AlignContext {
  /** Index of the first reading to align. */
  readonly from: number;
  /** Time of the newest sample that the rule has evaluated. */
  readonly evaluatedUs: number;
  /** Queued readings after this time were ahead of their envelope, and give way. */
  readonly reachedUs: number;
  readonly skips: SkipRecorder | undefined;
}

/** An axis may be this many of its messages ahead of the others. */
const MAX_LEAD = { messages: 5, minSamples: 64, maxSamples: 2000 };

/** With `lateness_s`, the reorder buffer sorts readings instead: see kinds/deviation.ts. */
export function needsAlignment(rule: DeviceRule): rule is DeviationRule {
  return rule.kind === 'deviation' && rule.scope.metrics.length > 1 && rule.lateness_s === 0;
}

export function alignAxes(
  rule: DeviationRule,
  before: PendingAxes | undefined,
  readings: readonly ArrivedReading[],
  context: AlignContext,
): Aligned {
  const axes = [...new Set(rule.scope.metrics)].map((metric) => enqueue(rule, metric, before, readings, context));
  const device = readings[0]?.device ?? '';
  const aligned: ArrivedReading[] = [];
  const origins: number[] = [];
  while (findSample(axes)) {
    const timeUs = Math.min(...axes.map((axis) => axis.timeAt(0)));
    const origin = Math.max(...axes.map((axis) => axis.head?.[2] ?? context.from));
    for (const axis of axes) {
      aligned.push({ device, metric: axis.metric, timeUs, value: axis.take(), unit: axis.unit });
      origins.push(origin);
    }
  }
  const pending = axes.flatMap((axis) => {
    const samples = axis.takeRest();
    if (axis.dropped > 0) context.skips?.skip(rule.id, 'missing_axis', axis.metric, axis.dropped);
    return samples.length === 0 ? [] : [[axis.metric, { unit: axis.unit, samples }] as const];
  });
  return { readings: aligned, origins, pending: pending.length === 0 ? undefined : Object.fromEntries(pending) };
}

/** Drops unmatched readings until the heads of all queues form one sample. Returns false if a queue is empty. */
function findSample(axes: readonly Axis[]): boolean {
  for (;;) {
    const latestUs = Math.max(...axes.map((axis) => axis.timeAt(0)));
    if (latestUs === Infinity) return false;
    const orphan = axes.find((axis) => {
      const behindUs = latestUs - axis.timeAt(0);
      return behindUs > MAX_AXIS_SKEW_US || Math.abs(axis.timeAt(1) - latestUs) < behindUs;
    });
    if (orphan === undefined) return true;
    orphan.drop();
  }
}

function enqueue(
  rule: DeviationRule,
  metric: string,
  before: PendingAxes | undefined,
  readings: readonly ArrivedReading[],
  { from, evaluatedUs, reachedUs, skips }: AlignContext,
): Axis {
  const { samples: queued = [], unit: queuedUnit } = ownProperty(before ?? {}, metric) ?? {};
  const horizonUs = Math.max(reachedUs, readings.at(-1)?.timeUs ?? 0) + MAX_AXIS_SKEW_US;
  const samples = queued.filter(([timeUs]) => timeUs > evaluatedUs && timeUs <= horizonUs);
  let unit = queuedUnit;
  let added = 0;
  for (let index = from; index < readings.length; index += 1) {
    const reading = readings[index];
    if (reading?.metric !== metric) continue;
    const { timeUs, value, age } = reading;
    const place = samples.findLastIndex(([queuedUs]) => queuedUs <= timeUs);
    if (age !== undefined && !acceptsAge(rule, age)) skips?.skip(rule.id, 'late', metric);
    else if (timeUs < evaluatedUs) skips?.skip(rule.id, 'out_of_order', metric);
    else if (timeUs === evaluatedUs || samples[place]?.[0] === timeUs) skips?.skip(rule.id, 'same_time', metric);
    else {
      samples.splice(place + 1, 0, [timeUs, value, index]);
      unit = reading.unit;
      added += 1;
    }
  }
  return new Axis(metric, unit, samples, added);
}

class Axis {
  readonly metric: string;
  readonly unit: string | undefined;
  dropped = 0;
  readonly #samples: readonly Queued[];
  readonly #capacity: number;
  #next = 0;

  /** @param added by the current pack */
  constructor(metric: string, unit: string | undefined, samples: readonly Queued[], added: number) {
    this.metric = metric;
    this.unit = unit;
    this.#samples = samples;
    const { messages, minSamples, maxSamples } = MAX_LEAD;
    this.#capacity = added === 0 ? maxSamples : Math.min(maxSamples, Math.max(minSamples, messages * added));
  }

  get head(): Queued | undefined {
    return this.#samples[this.#next];
  }

  /** Infinity beyond the end of the queue. */
  timeAt(offset: number): number {
    return this.#samples[this.#next + offset]?.[0] ?? Infinity;
  }

  take(): number {
    const value = this.head?.[1] ?? 0;
    this.#next += 1;
    return value;
  }

  drop(): void {
    this.#next += 1;
    this.dropped += 1;
  }

  /** What goes on waiting. */
  takeRest(): readonly Queued[] {
    const oldestUs = (this.#samples.at(-1)?.[0] ?? 0) - LATE_AFTER_US;
    while (this.#samples.length - this.#next > this.#capacity || this.timeAt(0) < oldestUs) this.drop();
    return this.#samples.slice(this.#next).map(([timeUs, value]) => [timeUs, value]);
  }
}
