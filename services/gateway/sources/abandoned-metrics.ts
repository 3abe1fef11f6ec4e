/**
 * Finds the metrics that a sensor without room for another no longer sends. Some senders post each series on its own, so one message
 * does not tell. A metric is abandoned if a refused value has come again, and the metric has not in between.
 */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { metricKeyOf, type DeviceState, type MetricState } from './device-state.ts';
import type { DeviceTable } from './device-table.ts';
import type { SourceValue } from './source.ts';

/** Counts a device's messages since it became full. The maps have the number of the latest message. */
interface Traffic {
  messages: number;
  readonly sentIn: WeakMap<MetricState, number>;
  /** By key. Least recent first. */
  readonly refusedIn: Map<string, number>;
}

const isFull = ({ metrics }: DeviceState): boolean => metrics.size >= MAX_METRICS_PER_DEVICE;

export class AbandonedMetrics {
  readonly #table: DeviceTable;
  readonly #traffic = new WeakMap<DeviceState, Traffic>();

  constructor(table: DeviceTable) {
    this.#table = table;
  }

  /** Call before the values are read. */
  find(device: DeviceState, values: readonly SourceValue[]): MetricState[] {
    if (!isFull(device)) return [];
    const { sent, refused } = this.#split(device, values);
    if (refused.size === 0) return [];
    const absent = [...device.metrics.values()].filter((metric) => !sent.has(metric));
    const traffic = this.#traffic.get(device);
    // It has been full since before the gateway's start.
    if (traffic === undefined) return absent;
    const refusals = [...traffic.refusedIn].flatMap(([key, message]) => (refused.has(key) ? [message] : []));
    const firstRefusal = Math.min(...refusals);
    return refusals.length === 0 ? [] : absent.filter((metric) => (traffic.sentIn.get(metric) ?? 0) <= firstRefusal);
  }

  /** Call after the values are read. */
  record(device: DeviceState, values: readonly SourceValue[]): void {
    if (!isFull(device)) {
      this.#traffic.delete(device);
      return;
    }
    const traffic: Traffic = this.#traffic.get(device) ?? { messages: 0, sentIn: new WeakMap(), refusedIn: new Map() };
    this.#traffic.set(device, traffic);
    traffic.messages += 1;
    const { messages, sentIn, refusedIn } = traffic;
    const { sent, refused } = this.#split(device, values);
    for (const metric of sent) sentIn.set(metric, messages);
    for (const key of refused) {
      refusedIn.delete(key);
      refusedIn.set(key, messages);
    }
    for (const oldest of refusedIn.keys()) {
      if (refusedIn.size <= MAX_METRICS_PER_DEVICE) break;
      refusedIn.delete(oldest);
    }
  }

  #split(device: DeviceState, values: readonly SourceValue[]) {
    const sent = new Set<MetricState>();
    const refused = new Set<string>();
    for (const value of values) {
      const metric = this.#table.metrics.find(device, value);
      if (metric === undefined) refused.add(metricKeyOf({ key: `${value.key} ${value.label?.text}` }));
      else sent.add(metric);
    }
    return { sent, refused };
  }
}
