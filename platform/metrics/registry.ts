import { collectDefaultMetrics, Registry } from 'prom-client';
import { registerBuildInfo } from './build-metrics.ts';

/** Creates the process's metrics registry, which is passed to components. The global registry is not used. */
export function createMetricsRegistry(service: string): Registry {
  const registry = new Registry();
  registry.setDefaultLabels({ service });
  collectDefaultMetrics({ register: registry });
  registerBuildInfo(registry);
  return registry;
}
