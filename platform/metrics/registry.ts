import { collectDefaultMetrics, Registry } from 'prom-client';
import { VERSION } from '../version.ts';
import { MetricFactory } from './metric-factory.ts';

/** Creates the process's metrics registry, which is passed to components. The global registry is not used. */
export function createMetricsRegistry(service: string): Registry {
  const registry = new Registry();
  registry.setDefaultLabels({ service });
  collectDefaultMetrics({ register: registry });
  registerBuildInfo(registry);
  return registry;
}

export function registerBuildInfo(registry: Registry): void {
  const help = 'Always 1. The label is the version of Telltale that this process runs.';
  new MetricFactory(registry).labelledGauge('telltale_build_info', help, ['version'], () => [
    [{ version: VERSION }, 1],
  ]);
}
