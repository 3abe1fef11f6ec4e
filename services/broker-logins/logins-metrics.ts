import type { Counter, Registry } from 'prom-client';
import { MetricFactory } from '../../platform/metrics/metric-factory.ts';

/** Logins are refreshed at least every 10 s, so this allows several failed attempts before readiness fails. */
const STALE_AFTER_S = 60;

export class BrokerLoginMetrics {
  readonly failures: Counter;
  #devices = 0;
  #isWritten = false;
  #syncedAtMs = performance.now();

  constructor(registry: Registry) {
    const metrics = new MetricFactory(registry);
    this.failures = metrics.counter('broker_logins_failures_total', 'Failed attempts to sync the broker logins.');
    metrics.gauge(
      'broker_logins_stale_seconds',
      'Time since the logins last matched the registry; compared at least every ten seconds.',
      () => this.#staleSeconds(),
    );
    metrics.gauge('broker_logins_devices', 'Devices that can log in to the broker.', () => this.#devices);
  }

  refreshed(devices: number): void {
    this.#devices = devices;
    this.#isWritten = true;
    this.#syncedAtMs = performance.now();
  }

  /** Returns the reasons why `/readyz` should fail; empty when ready. */
  readonly unready = (): readonly string[] => {
    if (!this.#isWritten) return ['the broker logins have not been synced with the registry yet'];
    const seconds = this.#staleSeconds();
    return seconds < STALE_AFTER_S
      ? []
      : [`the broker logins have not been synced with the registry for ${Math.round(seconds)} s`];
  };

  #staleSeconds(): number {
    return (performance.now() - this.#syncedAtMs) / 1000;
  }
}
