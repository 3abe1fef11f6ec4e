import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { median, round } from '../../../testbed/report/statistics.ts';
import { startAlertPipeline } from '../alerts/alert-timer.ts';
import { compareAlertDelay } from '../alerts/compare-alert-delay.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { LargeFleet } from '../series/large-fleet.ts';

const DEVICES = 10_000;
const SERIES = 4 * DEVICES;
const ALERTING_DEVICES = 100;
const PHASE_S = 20;
/** Far more often than Prometheus' default of a minute, so that many alerts meet a scrape. */
const SCRAPE_PAUSE_MS = 1000;
const CLASSES = {
  correctness: { series: { atLeast: SERIES } },
  regression: { scrape_ms: {} },
  information: {
    scrape_signatures: { atMost: referenceSignatures(1000) },
    added_delay_signatures: { atMost: referenceSignatures(50) },
  },
};

export async function runScrapeBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context);
  const { database, redis } = stack;
  const devices = createBenchFleet(DEVICES + ALERTING_DEVICES);
  const alerting = devices.splice(DEVICES);
  progress(`${DEVICES} devices send four metrics each`);
  await registerFleet(database, devices, [], stop);
  await database.query('UPDATE devices SET report_interval_s = 600');
  const timeAlerts = await startAlertPipeline(stack, stop, alerting);
  const fleet = new LargeFleet(redis, Number(await redis.get(redisKeys.shardCount)));
  await Promise.all(devices.map(({ id }) => fleet.report(id, 4.25)));
  const api = await startBenchApi(stack);
  await waitUntil(async () => (await scrape(api)).series >= SERIES, { withinMs: 120_000, everyMs: 2000, stop });
  await database.query('ANALYZE');

  progress('timing alerts without scrapes, and then with');
  const scrapeAndPause = () => scrape(api).finally(() => delay(SCRAPE_PAUSE_MS));
  const { p99, results: scrapes, problems } = await compareAlertDelay(timeAlerts, PHASE_S, scrapeAndPause);
  const scrapeMs = median(scrapes.map(({ tookMs }) => tookMs));
  const fields = {
    series: Math.min(...scrapes.map(({ series }) => series)),
    scrape_ms: round(scrapeMs, 0),
    scrape_max_ms: round(Math.max(...scrapes.map(({ tookMs }) => tookMs)), 0),
    scrape_signatures: calibration.toSignatures(scrapeMs),
    alert_p99_ms: round(p99.idleMs, 1),
    alert_p99_with_scrapes_ms: round(p99.busyMs, 1),
    added_delay_signatures: calibration.toSignatures(Math.max(0, p99.busyMs - p99.idleMs)),
    ...calibration.fields,
  };
  return reportFields({ fields, problems }, CLASSES);
}

async function scrape({ url, token }: BenchApi) {
  const startedMs = performance.now();
  const headers = { authorization: `Bearer ${token}` };
  const text = await (await fetch(`${url}/v1/readings/latest?format=prometheus`, { headers })).text();
  return { tookMs: performance.now() - startedMs, series: text.split('\ntelltale_reading{').length - 1 };
}
