import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { alertsSchema } from '../../../contracts/api/alerts.ts';
import { sessionSchema } from '../../../contracts/api/sessions.ts';
import { SERVICE_PORTS } from '../../../contracts/services.ts';
import { compiledProgramPath } from '../../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../../runtime/settings/environment.ts';
import { scrapeMetricsText } from '../../../runtime/terminal/read-metrics.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess, type RunningProcess } from '../../../runtime/process/running-process.ts';
import type { BenchContext } from '../bench.ts';
import { runConcurrentRequests, type ApiTarget } from './concurrent-requests.ts';

const READY_WITHIN_MS = 120_000;
const SETTLE_MS = 15_000;
const PHASE_MS = 40_000;
const POLL_INTERVAL_MS = 500;
const ALERT_LASTS_MS = 400_000;
const STOP_DEADLINE_MS = 60_000;
/** The bench saturates the machine on purpose, so a scrape can take seconds. */
const SCRAPE_TIMEOUT_MS = 30_000;
/** Concurrent browser tabs, each loading the heaviest queries. */
const TABS = 4;
const DEV_PORTS = ['TELLTALE_DEV_REDIS_PORT', 'TELLTALE_DEV_POSTGRES_PORT', 'TELLTALE_DEV_MQTT_PORT'];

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
  /** Share of the API's database queries that took at most 100 ms. */
  readonly quickShare: number;
  readonly questions: number;
  readonly failures: readonly string[];
}

/**
 * Measures the `npm start` demo on the embedded database, first idle and then under the heaviest permitted console
 * load.
 */
export async function measureEmbeddedDemo({
  folder,
  guard,
  stop,
  progress,
}: BenchContext): Promise<EmbeddedDemoResult> {
  const own = join(folder, 'demo');
  await mkdir(own);
  const ports = new Map<string, string>();
  for (const name of [...Object.keys(SERVICE_PORTS), ...DEV_PORTS]) ports.set(name, String(await findFreePort()));
  const port = (name: string): number => Number(ports.get(name));
  const demo = await startProcess(
    {
      name: 'the demo',
      command: process.execPath,
      args: [compiledProgramPath('scripts/start.js')],
      env: {
        ...withoutTelltaleSettings(process.env),
        ...Object.fromEntries(ports),
        TELLTALE_DEV_DIR: join(own, 'data'),
      },
      logPath: join(own, 'start.log'),
    },
    guard,
  );
  try {
    const token = await signIn(await untilReady(demo, stop));
    const target = { port: port('TELLTALE_API_PORT'), token };
    const worker = port('TELLTALE_WORKER_ADMIN_PORT');
    await delay(SETTLE_MS, undefined, { signal: stop });
    progress('the demo alone');
    const measurePhase = async (): Promise<Lags> => {
      await untilNoAlert(target, stop);
      const before = await alertTimes(worker);
      await requestJson(target, 'POST', '/v1/demo/quakes');
      const lags = await watchLags(worker, PHASE_MS);
      const after = await alertTimes(worker);
      return { ...lags, alert_s: Number(((after.sum - before.sum) / (after.count - before.count)).toFixed(3)) };
    };
    const calm = await measurePhase();
    const before = await countQueries(port('TELLTALE_API_ADMIN_PORT'));
    progress(`the demo beside ${TABS} tabs that load all they can`);
    const failures: string[] = [];
    const over = new AbortController();
    const [busy] = await Promise.all([
      measurePhase().finally(() => over.abort()),
      (async () => {
        while (!over.signal.aborted) {
          const answers = await runConcurrentRequests(target, {
            clients: TABS,
            requestsEach: 10,
            paths: heaviestPaths(),
          });
          failures.push(...answers.failures);
        }
      })(),
    ]);
    const after = await countQueries(port('TELLTALE_API_ADMIN_PORT'));
    const questions = after.all - before.all;
    return { calm, busy, questions, quickShare: (after.quick - before.quick) / questions, failures };
  } finally {
    await demo.stop(STOP_DEADLINE_MS);
  }
}

async function untilReady(demo: RunningProcess, stop: AbortSignal): Promise<URL> {
  const deadlineMs = performance.now() + READY_WITHIN_MS;
  for (;;) {
    const [, link] =
      demo
        .lastLines(200)
        .join('\n')
        .match(/^Console {2}(http\S+)$/m) ?? [];
    if (link !== undefined) return new URL(link);
    if (demo.hasExited || performance.now() > deadlineMs) throw demo.failure('is not ready');
    await delay(200, undefined, { signal: stop });
  }
}

async function signIn(welcome: URL): Promise<string> {
  const code = welcome.hash.replace('#welcome=', '');
  const response = await fetch(new URL('/v1/sessions', welcome), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ method: 'link', code }),
  });
  return sessionSchema.parse(await response.json()).access_token;
}

/** Uses a random range on each call to avoid cache hits. */
function heaviestPaths(): readonly string[] {
  const nowMs = Date.now();
  const range = (days: number): string =>
    `from=${new Date(nowMs - days * 86_400_000 - Math.random() * 86_400_000).toISOString()}&to=${new Date(nowMs).toISOString()}`;
  return [
    `/v1/statistics?time_zone=Asia/Kolkata&${range(398)}`,
    `/v1/statistics?time_zone=America/Mexico_City&${range(6)}`,
    '/v1/devices?limit=2000',
    '/v1/devices/map?limit=2000',
    '/v1/alerts?limit=2000&text=quake',
    `/v1/alerts/days?${range(30)}`,
    '/v1/troubles',
    '/v1/places?limit=2000',
  ];
}

/** Parses one metric's samples from Prometheus text format. */
function samplesOf(text: string, name: string): readonly (readonly [labels: string, value: number])[] {
  const found = text.matchAll(new RegExp(`^${name}(\\{.*\\})? (\\S+)$`, 'gm'));
  return [...found].map(([, labels = '', value]) => [labels, Number(value)]);
}

async function watchLags(adminPort: number, forMs: number): Promise<Omit<Lags, 'alert_s'>> {
  const endsAtMs = performance.now() + forMs;
  const worst = { storing_s: 0, detecting_s: 0 };
  while (performance.now() < endsAtMs) {
    const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
    const storing = samplesOf(text, 'stream_lag_seconds').filter(([labels]) => labels.includes('stream="readings"'));
    worst.storing_s = Math.max(worst.storing_s, ...storing.map(([, value]) => value));
    worst.detecting_s = Math.max(worst.detecting_s, ...samplesOf(text, 'detect_lag_seconds').map(([, value]) => value));
    await delay(POLL_INTERVAL_MS);
  }
  return worst;
}

async function requestJson({ port, token }: ApiTarget, method: string, path: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers });
  if (!response.ok) throw new Error(`${path} was answered ${response.status}`);
  return await response.json();
}

/** Waits until no alert is active, so that the next earthquake raises a new one that can be timed. */
async function untilNoAlert(target: ApiTarget, stop: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + ALERT_LASTS_MS;
  while (alertsSchema.parse(await requestJson(target, 'GET', '/v1/alerts?state=active&limit=1')).items.length > 0) {
    if (performance.now() > deadlineMs) throw new Error('an alert of the demo does not end');
    await delay(POLL_INTERVAL_MS, undefined, { signal: stop });
  }
}

async function alertTimes(adminPort: number): Promise<{ readonly sum: number; readonly count: number }> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  const [sum, count] = ['sum', 'count'].map((part) => samplesOf(text, `alert_decision_seconds_${part}`)[0]?.[1] ?? 0);
  return { sum: sum ?? 0, count: count ?? 0 };
}

const countSchema = z.number().nonnegative();

async function countQueries(adminPort: number): Promise<{ readonly all: number; readonly quick: number }> {
  const text = await scrapeMetricsText(adminPort, SCRAPE_TIMEOUT_MS);
  const quick = samplesOf(text, 'api_database_seconds_bucket').find(([labels]) => labels.includes('le="0.1"'));
  const all = samplesOf(text, 'api_database_seconds_count')[0];
  return { quick: countSchema.parse(quick?.[1]), all: countSchema.parse(all?.[1]) };
}
