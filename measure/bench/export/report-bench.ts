import { reportSchema } from '../../../contracts/api/records.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { seedProbes } from '../../../testbed/readings/probe-rollups.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { startAlertPipeline } from '../alerts/alert-timer.ts';
import { MAX_ALERT_P99_RATIO, compareAlertDelay } from '../alerts/compare-alert-delay.ts';
import { startBenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';

const PROBES = Array.from({ length: 50 }, (_, index) => `probe-${index}`);
const LATENCY_S = 15;
const CLASSES = {
  regression: { month_s: {}, year_ratio: { atMost: 20, goal: 12 } },
  information: { alert_p99_ratio: { atMost: MAX_ALERT_P99_RATIO } },
};

export async function runReportBench(context: BenchContext): Promise<Report> {
  await using stack = await openBenchStack(context);
  context.progress('storing a year of readings, one every 10 minutes');
  await seedProbes(stack.database, PROBES, '2025-01-01T00:00:00Z', '2025-12-31T23:50:00Z', '5 + 3.1 * sin(n / 50.0)');
  // Readings from before a device was added cost each report a search, which would flatter the ratio.
  await stack.database.query(`UPDATE devices SET created_at = '2025-01-01T00:00:00Z'`);
  await stack.database.query('VACUUM ANALYZE');
  const timeAlerts = await startAlertPipeline(stack, context.stop);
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
  const alerts = await compareAlertDelay(timeAlerts, LATENCY_S, async () => (await timeReport()).seconds);
  const fields = {
    month_s: round(monthS, 2),
    year_s: year.seconds,
    year_ratio: round(year.seconds / monthS, 2),
    alert_p99_ms_idle: alerts.p99.idleMs,
    alert_p99_ms_reporting: alerts.p99.busyMs,
    alert_p99_ratio: alerts.p99.ratio,
  };
  const problems = [...unless(complete.length === PROBES.length, 'the report lacks readings'), ...alerts.problems];
  return reportFields({ fields, problems }, CLASSES);
}
