import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Gauge, Registry } from 'prom-client';

const RESOLUTION_MS = 10;
/** Prometheus, too, considers a series stale after this time. */
const STOP_AFTER_MS = 300_000;

/**
 * Fills prom-client's gauges of the event loop delay from a monitor that runs only while they are scraped, because it
 * wakes the process a hundred times a second. Each scrape covers the time since the last; the first takes a few samples.
 */
export function monitorEventLoopWhileScraped(registry: Registry): void {
  const histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  const stop = setTimeout(() => histogram.disable(), STOP_AFTER_MS).unref();
  const take = async () => {
    stop.refresh();
    if (histogram.enable()) {
      histogram.reset();
      while (histogram.count === 0) await delay(RESOLUTION_MS);
    }
    const { min, max, mean, stddev } = histogram;
    const [p50, p90, p99] = [histogram.percentile(50), histogram.percentile(90), histogram.percentile(99)];
    histogram.reset();
    return { min, max, mean, stddev, p50, p90, p99 };
  };
  let taking: ReturnType<typeof take> | undefined;
  for (const name of ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const) {
    const gauge = registry.getSingleMetric(`nodejs_eventloop_lag_${name}_seconds`) as Gauge;
    const collect = async () => gauge.set((await (taking ??= take().finally(() => (taking = undefined))))[name] / 1e9);
    Object.assign(gauge, { collect });
  }
}
