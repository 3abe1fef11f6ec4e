import type { HealthMonitor } from '../../../control/system/health/monitor.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import { HEALTH_STATUSES } from '../../../core/health/finding.ts';
import type { GaugeSamples } from '../../../platform/metrics/metric-factory.ts';
import type { HealthGauges } from '../metrics.ts';
import type { AdminHealthNotifier } from './admin-health-notifier.ts';
import type { HeartbeatPinger } from './heartbeat.ts';
import type { OutageTracker } from './outage-tracker.ts';

export class HealthReporter implements HealthGauges {
  report: HealthReport | undefined;
  readonly #monitor: HealthMonitor;
  readonly #notices: AdminHealthNotifier | undefined;
  readonly #heartbeat: HeartbeatPinger | undefined;
  readonly #outages: OutageTracker;

  constructor(
    monitor: HealthMonitor,
    notices: AdminHealthNotifier | undefined,
    heartbeat: HeartbeatPinger | undefined,
    outages: OutageTracker,
  ) {
    this.#outages = outages;
    this.#monitor = monitor;
    this.#notices = notices;
    this.#heartbeat = heartbeat;
  }

  async pass(): Promise<HealthReport> {
    const report = await this.#monitor.invalidate().report();
    this.report = report;
    await Promise.all([
      this.#heartbeat?.beat(report),
      this.#notices?.follow(report),
      this.#outages.follow(report.snapshot),
    ]);
    return report;
  }

  readonly status = (): GaugeSamples<'status'> => {
    const current = this.report?.status ?? 'unknown';
    return HEALTH_STATUSES.map((status) => [{ status }, Number(status === current)]);
  };

  readonly findings = (): GaugeSamples<'code' | 'level'> => {
    const samples = new Map<string, readonly [Record<'code' | 'level', string>, number]>();
    for (const { code, level } of this.report?.findings ?? []) {
      const key = `${code} ${level}`;
      samples.set(key, [{ code, level }, (samples.get(key)?.[1] ?? 0) + 1]);
    }
    return samples.values();
  };
}
