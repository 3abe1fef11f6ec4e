/** Notices that a series of line protocol has stopped where one began that differs from it only by its tags. */
import type { DecodedReading, DropReason } from './decoder.ts';
import type { DeviceState, MetricState } from './device-state.ts';

/** A series that returns after this long may replace another again. */
const PAUSE_S = 3600;

interface Batch {
  /** The device's readings. */
  readonly readings: readonly DecodedReading[];
  readonly at: number;
  /** How many metrics the device had before. */
  readonly earlierMetrics: number;
}

/** Updates the activity of each series, and returns a warning for each that a new one may have replaced. */
export function followSeries(device: DeviceState, { readings, at, earlierMetrics }: Batch): DropReason[] {
  const spans = new Map<string, { first: number; last: number }>();
  for (const { metric, time } of readings) spans.set(metric, { first: spans.get(metric)?.first ?? time, last: time });
  const metrics = [...device.metrics.values()];
  const started: MetricState[] = [];
  for (const metric of metrics) {
    const { activity } = metric;
    if (spans.has(metric.name)) {
      if (at - (activity.heardAt ?? -Infinity) > PAUSE_S) started.push(metric);
      activity.heardAt = at;
      activity.movedTo = undefined;
    } else if (activity.movedTo !== undefined && spans.has(activity.movedTo.name)) activity.movedTo.isConfirmed = true;
  }
  if (started.length === 0) return [];
  return metrics.slice(0, earlierMetrics).flatMap(({ name, family, activity }) => {
    const lastTime = spans.get(name)?.last ?? -Infinity;
    const successor = started.find((each) => each.family === family && lastTime < (spans.get(each.name)?.first ?? 0));
    if (family === undefined || successor === undefined || activity.movedTo !== undefined) return [];
    activity.movedTo = { name: successor.name, isConfirmed: false };
    if (spans.has(name) || metrics.indexOf(successor) < earlierMetrics) return [];
    const message = `${successor.name} is new, and differs from ${name} only by its tags. If it replaces ${name}, rules on that name get no more readings.`;
    return [{ code: 'moved', message, device: device.id, metric: name }];
  });
}
