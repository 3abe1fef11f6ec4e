import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { scrapeMetricsText } from '../../../runtime/terminal/read-metrics.ts';
import { startLocalRun } from '../../../testbed/stack/local-run.ts';
import type { BenchContext } from '../bench.ts';
import { heaviestPaths, signIn, TABS } from './busy-console.ts';
import { runConcurrentRequests } from './concurrent-requests.ts';
import type { Bucket } from './histogram-share.ts';

/** The demo's first earthquake begins 15 s after it is ready, so it falls into the phase that follows. */
const SETTLE_MS = 10_000;
const PHASE_MS = 40_000;
const POLL_INTERVAL_MS = 500;
/** The bench saturates the machine on purpose, so a scrape can take seconds. */
const SCRAPE_TIMEOUT_MS = 30_000;

/** Worst processing lags observed, in seconds. */
interface Lags {
  readonly storing_s: number;
  readonly detecting_s: number;
  /** Mean time from a reading's arrival to the alert it caused. */
  readonly alert_s: number;
}

export interface EmbeddedDemoResult {
  readonly calm: Lags;
  readonly busy: Lags;
  /** Durations of the API's database queries under load. */
  readonly queryBuckets: readonly Bucket[];
  readonly failures: readonly string[];
}

interface Phase extends Pick<EmbeddedDemoResult, 'queryBuckets' | 'failures'> {
  readonly lags: Lags;
}

/**
 * Measures the `npm start` demo on the embedded database, first idle and then under the heaviest permitted console
 * load. Each phase starts a new demo and times its first earthquake: an alert stays active for up to 170 s and the demo
 * schedules one every 180 s, so a running demo has almost no quiet time in which to start another.
 */
export async function measureEmbeddedDemo(context: BenchContext): Promise<EmbeddedDemoResult> {
  context.progress('the demo alone');
  const calm = await measurePhase(0, context);
  context.progress(`the demo beside ${TABS} tabs that load all they can`);
  const { lags: busy, queryBuckets, failures } = await measurePhase(TABS, context);
  return { calm: calm.lags, busy, queryBuckets, failures };
}

async function measurePhase(tabs: number, { folder, guard, stop }: BenchContext): Promise<Phase> {
  await using demo = await startLocalRun(join(folder, `demo-${tabs}`), { guard });
  const port = (name: string): number => Number(demo.ports[name]);
  const token = await signIn(new URL(demo.link));
  const target = { port: port('TELLTALE_API_PORT'), token };
  const [worker, api] = [port('TELLTALE_WORKER_ADMIN_PORT'), port('TELLTALE_API_ADMIN_PORT')];
  await delay(SETTLE_MS, undefined, { signal: stop });
  const before = await readQueryBuckets(api);
  const failures: string[] = [];
  const over = new AbortController();
  const loadConsole = async (): Promise<void> => {
    while (!over.signal.aborted) {
      const responses = await runConcurrentRequests(target, {
        clients: tabs,
        requestsEach: 10,
        paths: heaviestPaths(),
      });
      failures.push(...responses.failures);
    }
  };
  const [lags] = await Promise.all([watchLags(worker, stop).finally(() => over.abort()), tabs > 0 && loadConsole()]);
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

async function watchLags(adminPort: number, stop: AbortSignal): Promise<Omit<Lags, 'alert_s'>> {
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

/** NaN if no alert was raised. */
async function readMeanAlertS(adminPort: number): Promise<number> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  const read = (part: string): number => samplesOf(text, `alert_decision_seconds_${part}`)[0]?.[1] ?? 0;
  return Number((read('sum') / read('count')).toFixed(3));
}

async function readQueryBuckets(adminPort: number): Promise<readonly Bucket[]> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  return samplesOf(text, 'api_database_seconds_bucket').map(([labels, count]) => ({
    upperS: Number(/\ble="([\d.]+)"/.exec(labels)?.[1] ?? Infinity),
    count,
  }));
}
