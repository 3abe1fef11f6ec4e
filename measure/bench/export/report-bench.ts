import { reportSchema } from '../../../contracts/api/records.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { seedProbes } from '../../../testbed/readings/probe-rollups.ts';
import { measureAlertLatency, registerAlertFleet } from '../alerts/alert-latency-bench.ts';
import { startBenchApi } from '../bench-api.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { Bench } from '../bench.ts';
import { reportFields } from '../report-fields.ts';
import { MAX_ALERT_P99_RATIO } from './export-bench.ts';

const PROBES = Array.from({ length: 50 }, (_, index) => `probe-${index}`);
const CLASSES = {
  regression: { month_s: {}, year_ratio: { atMost: 20, goal: 12 } },
  information: { alert_p99_ratio: { atMost: MAX_ALERT_P99_RATIO } },
};

export const reportBench: Bench = {
  name: 'report',
  description: 'duration of a year’s report for 50 probes against a month’s, and alert latency meanwhile',
  async run(context) {
    await using stack = await openBenchStack(context);
    context.progress('storing a year of readings, one every 10 minutes');
    await seedProbes(stack.database, PROBES, '2025-01-01T00:00:00Z', '2025-12-31T23:50:00Z', '5 + 3.1 * sin(n / 50.0)');
    // Readings from before a device was added cost each report a search, which would flatter the ratio.
    await stack.database.query(`UPDATE devices SET created_at = '2025-01-01T00:00:00Z'`);
    await stack.database.query('VACUUM ANALYZE');
    const fleet = createBenchFleet(200);
    const { ingest } = await startPipeline(stack, await registerAlertFleet(stack.database, fleet), context.stop);
    const subscriber = stack.connectRedis();
    await subscriber.subscribe(redisChannels.alerts);
    const measureAlerts = (seconds: number) =>
      measureAlertLatency(ingest.port, fleet, seconds, subscriber, context.stop);
    await using api = await startBenchApi(stack);
    const timeReport = async (from = '2025-01-01', to = '2025-12-31') => {
      const startedMs = performance.now();
      const body = await api.get(
        `/v1/readings/report?from=${from}&to=${to}&chart=true&device=${PROBES.join('&device=')}`,
      );
      return { body, seconds: round((performance.now() - startedMs) / 1000, 2) };
    };
    // All twelve months read the same rows as the year, for about as long, so that caches and noise affect both alike.
    let monthS = 0;
    await timeReport();
    for (let month = 0; month < 12; month += 1) {
      const dates = [Date.UTC(2025, month, 1), Date.UTC(2025, month + 1, 0)].map((ms) =>
        new Date(ms).toISOString().slice(0, 10),
      );
      monthS += (await timeReport(...dates)).seconds / 12;
    }
    const year = await timeReport();
    const complete = reportSchema.parse(year.body).devices.filter(({ metrics }) => metrics[0]?.readings === 365 * 144);
    await measureAlerts(5);
    const idle = await measureAlerts(15);
    const measured = new AbortController();
    const alerts = measureAlerts(15).finally(() => measured.abort());
    while (!measured.signal.aborted) await timeReport();
    const busy = await alerts;
    const [idleMs = NaN, busyMs = NaN] = [idle, busy].map(({ latencies }) => round(latencies.percentileMs(99), 2));
    const fields = {
      month_s: round(monthS, 2),
      year_s: year.seconds,
      year_ratio: round(year.seconds / monthS, 2),
      alert_p99_ms_idle: idleMs,
      alert_p99_ms_reporting: busyMs,
      alert_p99_ratio: round(busyMs / idleMs, 2),
    };
    const problems = [
      ...unless(complete.length === PROBES.length, 'the report lacks readings'),
      ...unless(idle.missing + busy.missing === 0, 'some alerts were not received'),
    ];
    return reportFields({ fields, problems }, CLASSES);
  },
};
