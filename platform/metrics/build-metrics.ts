import type { Registry } from 'prom-client';
import { VERSION } from '../version.ts';
import { MetricFactory } from './metric-factory.ts';

export function registerBuildInfo(registry: Registry): void {
  const help = 'Always 1. The label is the version of Telltale that this process runs.';
  new MetricFactory(registry).labelledGauge('telltale_build_info', help, ['version'], () => [
    [{ version: VERSION }, 1],
  ]);
}
