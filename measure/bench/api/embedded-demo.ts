import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { scrapeMetricsText } from '../../../runtime/terminal/read-metrics.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { startLocalRun } from '../../../testbed/stack/local-run.ts';
import type { BenchContext } from '../bench.ts';
import { referenceSignatures, type Calibration } from '../calibration.ts';
import { heaviestPaths, signIn, keepBusy, TABS } from './busy-console.ts';
import { shareWithin, type Bucket } from './histogram-share.ts';

/** The demo's first earthquake begins 15 s after it is ready, so it falls into the phase that follows. */
const SETTLE_MS = 10_000;
const PHASE_MS = 40_000;
const POLL_INTERVAL_MS = 500;
/** The bench saturates the machine on purpose, so a scrape can take seconds. */
const SCRAPE_TIMEOUT_MS = 30_000;
/** Latency target for a query on the embedded database, in signature verifications. */
const QUICK_SIGNATURES = referenceSignatures(100);

/**
 * Measures the `npm start` demo on the embedded database, first idle and then under the heaviest permitted console
 * load. Each phase starts a new demo and times its first earthquake: an alert stays active for up to 170 s and the demo
 * schedules one every 180 s, so a running demo has almost no quiet time in which to start another.
 */
export async function measureEmbeddedDemo(context: BenchContext, calibration: Calibration) {
  context.progress('the demo alone');
  const { lags: calm } = await measurePhase(0, context);
  context.progress(`the demo beside ${TABS} tabs that load all they can`);
  const { lags: busy, queryBuckets, failures } = await measurePhase(TABS, context);
  const questions = queryBuckets.at(-1)?.count ?? 0;
  const extra = (name: 'detecting_s' | 'alert_s'): number => calibration.toSignatures((busy[name] - calm[name]) * 1000);
  const quickShare = shareWithin(queryBuckets, calibration.toMs(QUICK_SIGNATURES) / 1000);
  return {
    fields: {
      embedded: {
        questions,
        within_100_ms: round(shareWithin(queryBuckets, 0.1), 4),
        within_limit: round(quickShare, 4),
        alone: calm,
        beside_the_console: busy,
      },
      within_limit: round(quickShare, 4),
      storing_signatures: calibration.toSignatures(busy.storing_s * 1000),
      extra_detecting_signatures: extra('detecting_s'),
      // NaN if no alert was raised, which fails the run.
      extra_alert_signatures: extra('alert_s'),
    },
    failures,
  };
}

async function measurePhase(tabs: number, { folder, guard, stop }: BenchContext) {
  await using demo = await startLocalRun(join(folder, `demo-${tabs}`), { guard });
  const port = (name: string): number => Number(demo.ports[name]);
  const token = await signIn(new URL(demo.link));
  const target = { port: port('TELLTALE_API_PORT'), token };
  const [worker, api] = [port('TELLTALE_WORKER_ADMIN_PORT'), port('TELLTALE_API_ADMIN_PORT')];
  await delay(SETTLE_MS, undefined, { signal: stop });
  const before = await readQueryBuckets(api);
  const load = { clients: tabs, requestsEach: 10, paths: heaviestPaths };
  const { measured: lags, failures } = await keepBusy(target, load, watchLags(worker, stop));
  const after = await readQueryBuckets(api);
  return {
    lags: { ...lags, alert_s: await readMeanAlertS(worker) },
    queryBuckets: after.map(({ upperS, count }, index) => ({ upperS, count: count - (before[index]?.count ?? 0) })),
    failures,
  };
}

/** Parses one metric's samples from Prometheus text format. */
function samplesOf(text: string, name: string): readonly (readonly [labels: string, value: number])[] {
  const found = text.matchAll(new RegExp(`^${name}(\\{.*\\})? (\\S+)$`, 'gm'));
  return [...found].map(([, labels = '', value]) => [labels, Number(value)]);
}

/** The worst processing lags observed, in seconds. */
async function watchLags(adminPort: number, stop: AbortSignal) {
  const endsAtMs = performance.now() + PHASE_MS;
  const worst = { storing_s: 0, detecting_s: 0 };
  while (performance.now() < endsAtMs) {
    const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
    const storing = samplesOf(text, 'stream_lag_seconds').filter(([labels]) => labels.includes('stream="readings"'));
    worst.storing_s = Math.max(worst.storing_s, ...storing.map(([, value]) => value));
    worst.detecting_s = Math.max(worst.detecting_s, ...samplesOf(text, 'detect_lag_seconds').map(([, value]) => value));
    await delay(POLL_INTERVAL_MS, undefined, { signal: stop });
  }
  return worst;
}

/** Mean time from a reading's arrival to the alert it caused; NaN if there was none. */
async function readMeanAlertS(adminPort: number): Promise<number> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  const read = (part: string): number => samplesOf(text, `alert_decision_seconds_${part}`)[0]?.[1] ?? 0;
  return Number((read('sum') / read('count')).toFixed(3));
}

/** Durations of the API's database queries. */
async function readQueryBuckets(adminPort: number): Promise<readonly Bucket[]> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  return samplesOf(text, 'api_database_seconds_bucket').map(([labels, count]) => ({
    upperS: Number(/\ble="([\d.]+)"/.exec(labels)?.[1] ?? Infinity),
    count,
  }));
}
