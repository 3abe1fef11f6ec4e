import { collectDefaultMetrics, Registry } from 'prom-client';
import { registerBuildInfo } from './build-metrics.ts';
import { monitorEventLoopWhileScraped } from './event-loop-delay.ts';

/** Creates the process's metrics registry, which is passed to components. The global registry is not used. */
export function createMetricsRegistry(service: string): Registry {
  const registry = new Registry();
  registry.setDefaultLabels({ service });
  // prom-client's own monitor of the event loop cannot be turned off, only slowed down.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 86_400_000 });
  monitorEventLoopWhileScraped(registry);
  registerBuildInfo(registry);
  return registry;
}
