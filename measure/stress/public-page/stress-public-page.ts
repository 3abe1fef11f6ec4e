import { readdirSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { Client } from 'undici';
import type { PublicStatusPage } from '../../../contracts/api/public.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { quorumRuleSchema } from '../../../core/detection/rules/rule.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { checkFigures, NONE } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { percentile } from '../../../testbed/report/statistics.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { nestReport } from '../../bench/nest-report.ts';

const POLL_MS = 2000;
const TIMEOUT_MS = 10_000;
/** One address for all viewers, as named by a trusted proxy: loopback is exempt from limits. */
const HEADERS = { 'x-forwarded-for': '203.0.113.7', 'accept-encoding': 'gzip' };

interface ViewerTally {
  requests: number;
  failed: number;
  readonly pollMs: number[];
}

/** A browser on its own connection: loads the page's files, then polls as the page does. */
class Viewer {
  /** Monotonic time at which each earthquake was first shown as active. */
  readonly sawAtMs = new Map<string, number>();
  readonly #client: Client;
  readonly #tally: ViewerTally;
  #etag = '';

  constructor(origin: string, tally: ViewerTally) {
    this.#client = new Client(origin, { headersTimeout: TIMEOUT_MS, bodyTimeout: TIMEOUT_MS });
    this.#tally = tally;
  }

  async run(files: readonly string[], signal: AbortSignal): Promise<void> {
    for (const path of files) await this.#get(path);
    while (!signal.aborted) {
      await this.#poll();
      await delay(POLL_MS);
    }
    await this.#client.close();
  }

  async #poll(): Promise<void> {
    const startedMs = performance.now();
    const response = await this.#get('/v1/public', { 'if-none-match': this.#etag });
    this.#tally.pollMs.push(performance.now() - startedMs);
    if (response?.status !== 200) return;
    this.#etag = response.etag;
    const { alerts } = JSON.parse(gunzipSync(response.body).toString()) as PublicStatusPage;
    for (const { id, state } of alerts) {
      if (state === 'active' && !this.sawAtMs.has(id)) this.sawAtMs.set(id, performance.now());
    }
  }

  async #get(path: string, headers: Readonly<Record<string, string>> = {}) {
    const tally = this.#tally;
    tally.requests += 1;
    try {
      const response = await this.#client.request({ method: 'GET', path, headers: { ...HEADERS, ...headers } });
      const body = await response.body.arrayBuffer();
      if (response.statusCode >= 400) tally.failed += 1;
      return { status: response.statusCode, etag: String(response.headers['etag']), body };
    } catch {
      tally.failed += 1;
      return undefined;
    }
  }
}

const ASSETS = 'dist/site/assets';
/** Southern Mexico. */
const TILES = ['/map/4/3/6.pbf', '/map/4/3/7.pbf', '/map/4/4/6.pbf', '/map/4/4/7.pbf'];

/** The paths that a browser with an empty cache requests for a page. */
function listPageFiles(page: 'public' | 'embed'): readonly string[] {
  const entry = page === 'public' ? /^(resident|shaking-map)-.*\.(js|css)$/ : /^resident-.*\.(js|css)$/;
  const files = readdirSync(ASSETS).filter((name) => entry.test(name));
  const extras =
    page === 'public' ? ['/resident-en.webmanifest', '/resident-192.png', '/resident-worker.js', ...TILES] : [];
  return [`/${page}`, ...files.map((file) => `/assets/${file}`), ...extras];
}

const RULE = quorumRuleSchema.parse({
  kind: 'quorum',
  id: 'earthquake',
  version: 1,
  headline: 'Earthquake',
  severity: 'Severe',
  triggers: ['shaking'],
  k: 4,
  within_m: 40_000,
  window_s: 1,
  wave: { fast_m_s: 6000, slow_m_s: 3500 },
});
/** Near Puebla: the many towns around it make the response large. */
const EPICENTRE = { lat: 18.9, lon: -98.6 };

/** Writes an earthquake and its rule to Redis as a worker does, and returns the alert id. */
async function raiseEarthquake(redis: Redis): Promise<string> {
  await redis.hset(redisKeys.rules, RULE.id, JSON.stringify(RULE));
  const nowMs = Date.now();
  const origin = { ...EPICENTRE, depth_m: 10_000, time_us: nowMs * 1000, error_m: 2000 };
  const raised = await new AlertLog(redis).append(
    {
      cause: { entryMs: nowMs, entrySeq: 0, index: 0 },
      transition: {
        rule: RULE.id,
        rule_kind: RULE.kind,
        headline: RULE.headline,
        severity: RULE.severity,
        status: 'Actual',
        subject: `${nowMs}-0`,
        kind: 'raised',
        actor: 'detection',
        at_us: origin.time_us,
        position: EPICENTRE,
        zones: [],
        evidence: { rule_version: 1, limit: 4, measure: 4, origin, readings: [] },
      },
    },
    { lease: 'operator', token: 0 },
  );
  if (raised === undefined) throw new Error('the earthquake was not raised');
  return raised.alert_id;
}

interface PublicPageOptions {
  readonly viewers: number;
  /** Ramp-up period for the viewers in each phase. */
  readonly seconds: number;
}

/** The page polls every 2 s and the API caches for 0.5 s. */
const SHOWN_WITHIN_MS = 4000;
const CLASSES = {
  correctness: { failed: NONE, missed: NONE },
  information: { requests: {}, poll_p99_ms: {}, shown_within_ms: { atMost: SHOWN_WITHIN_MS } },
};
const EMBED_EVERY = 5;

/** In each state of PostgreSQL, viewers behind one address open the page with empty caches; then an earthquake begins. */
export async function runPublicPageStress(options: PublicPageOptions, context: BenchContext): Promise<Report> {
  await using stack = await openBenchStack(context, { database: { kind: 'postgres', durable: true } });
  const postgres = stack.member('postgres');
  const origin = `http://127.0.0.1:${stack.ports.api}`;
  await stack.start('api', {
    settings: {
      TELLTALE_API_PUBLIC_PAGE: 'true',
      TELLTALE_API_PUBLIC_URL: origin,
      TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
    },
  });
  const phases = [];
  for (const state of ['up', 'hanging', 'down'] as const) {
    if (state === 'hanging') await postgres.freeze();
    if (state === 'down') await postgres.stop();
    context.progress(`${options.viewers} viewers, PostgreSQL ${state}`);
    phases.push({ postgres: state, ...(await runPhase(origin, stack.redis, options, context.stop)) });
  }
  const checked = mergeReports(
    phases.map((phase, index) =>
      nestReport(checkFigures(phase, CLASSES), `phases.${index}`, `PostgreSQL ${phase.postgres}`),
    ),
  );
  const passed = checked.problems.length === 0 && checked.warnings?.length === 0;
  return { ...checked, fields: { viewers: options.viewers, phases, passed } };
}

async function runPhase(origin: string, redis: Redis, options: PublicPageOptions, signal: AbortSignal) {
  const tally: ViewerTally = { requests: 0, failed: 0, pollMs: [] };
  const [page, embed] = [listPageFiles('public'), listPageFiles('embed')];
  const viewers = Array.from({ length: options.viewers }, () => new Viewer(origin, tally));
  const end = new AbortController();
  const arrivalMs = options.seconds * 1000;
  const running = viewers.map(async (viewer, index) => {
    await delay((arrivalMs * index) / viewers.length);
    await viewer.run(index % EMBED_EVERY === 0 ? embed : page, end.signal);
  });
  try {
    await delay(arrivalMs, undefined, { signal });
    const raisedAtMs = performance.now();
    const id = await raiseEarthquake(redis);
    await delay(SHOWN_WITHIN_MS, undefined, { signal });
    end.abort();
    await Promise.all(running);
    const seenAtMs = viewers.flatMap(({ sawAtMs }) => sawAtMs.get(id) ?? []);
    return {
      requests: tally.requests,
      failed: tally.failed,
      poll_p99_ms: Math.round(percentile(tally.pollMs, 99) || 0),
      missed: viewers.length - seenAtMs.length,
      // From raising the alert until the last viewer saw it.
      shown_within_ms: Math.round(Math.max(raisedAtMs, ...seenAtMs) - raisedAtMs),
    };
  } finally {
    end.abort();
  }
}
