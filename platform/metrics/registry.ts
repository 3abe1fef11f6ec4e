import { collectDefaultMetrics, Registry } from 'prom-client';
import { registerBuildInfo } from './build-metrics.ts';
import { monitorEventLoopWhileScraped } from './event-loop-delay.ts';

/** Created once: their observers cannot be stopped, and would keep each stopped service in memory through its registry. */
let processMetrics: Registry | undefined;

function collectProcessMetrics(): Registry {
  const registry = new Registry();
  // prom-client's own monitor of the event loop cannot be turned off, only slowed down.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 86_400_000 });
  monitorEventLoopWhileScraped(registry);
  return registry;
}

/** Creates a service's metrics registry, which is passed to components. The global registry is not used. */
export function createMetricsRegistry(service: string): Registry {
  const registry = Registry.merge([(processMetrics ??= collectProcessMetrics())]);
  registry.setDefaultLabels({ service });
  registerBuildInfo(registry);
  return registry;
}
