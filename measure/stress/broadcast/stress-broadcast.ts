import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { loadLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { checkExactlyOnce } from '../../../testbed/report/thresholds.ts';
import { withRedis } from '../../../testbed/stack/clients.ts';
import { openRedisStack } from '../../bench/bench-stack.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { BroadcastClient } from './broadcast-client.ts';

export interface BroadcastOptions {
  readonly clients: number;
  readonly alerts: number;
  /** URLs of running broadcasters (`ws://…/ws/alerts`); if empty, two private ones are started. */
  readonly url: readonly string[];
  readonly token?: string | undefined;
}

const INTERVAL_MS = 50;
const DELIVERED_WITHIN_MS = 15_000;
const LATE_MS = 500;
const CONNECT_BATCH = 50;
const RULE = 'stress-broadcast';

export async function runBroadcastStress(options: BroadcastOptions, context: BenchContext): Promise<Report> {
  if (options.url.length === 0) return await onPrivatePlatform(options, context);
  const redisUrl = await findRedis();
  return await withRedis(redisUrl, (redis) => broadcast(options.url, redis, options, context));
}

async function onPrivatePlatform(options: BroadcastOptions, context: BenchContext): Promise<Report> {
  await using stack = await openRedisStack(context);
  const limit = String(options.clients);
  const settings = { TELLTALE_BROADCASTER_MAX_PER_ADDRESS: limit, TELLTALE_BROADCASTER_MAX_PER_ACCOUNT: limit };
  const both = await Promise.all(['first', 'second'].map((name) => stack.start('broadcaster', { name, settings })));
  const urls = both.map(({ port }) => `ws://127.0.0.1:${port}/ws/alerts`);
  return await broadcast(urls, stack.redis, { ...options, token: await stack.createAlertToken() }, context);
}

async function broadcast(
  urls: readonly string[],
  redis: Redis,
  { clients: count, alerts, token }: BroadcastOptions,
  { stop, progress }: BenchContext,
): Promise<Report> {
  const source = new AlertGenerator(redis, RULE);
  const clients: BroadcastClient[] = [];
  try {
    progress(`${count} clients over ${urls.length} broadcasters`);
    for (let first = 0; first < count; first += CONNECT_BATCH) {
      const some = Array.from({ length: Math.min(CONNECT_BATCH, count - first) }, (_, index) => {
        return new BroadcastClient(urls[(first + index) % urls.length] ?? '', token);
      });
      clients.push(...some);
      await Promise.all(some.map((client) => client.untilLive(token !== undefined))).catch((error: unknown) => {
        const problem = some.find((client) => client.problem !== '')?.problem ?? String(error);
        throw new CommandFailure(`A client cannot listen: ${problem}.`);
      });
    }
    progress(`${alerts} alerts`);
    await source.raisePaced(alerts, INTERVAL_MS, stop);
    const readCopies = () => clients.flatMap((client) => client.latenciesMs(source));
    const isDelivered = () => readCopies().every(({ length }) => length > 0);
    await waitUntil(isDelivered, { withinMs: DELIVERED_WITHIN_MS, everyMs: INTERVAL_MS });
    // Allow time for duplicates to arrive.
    await delay(LATE_MS);
    const report = reportOf(readCopies(), count, urls.length);
    await source.clearAll();
    return report;
  } finally {
    for (const client of clients) client[Symbol.dispose]();
  }
}

/** @param copies the latencies of each expected delivery, of which there must be exactly one */
function reportOf(copies: readonly (readonly number[])[], clients: number, broadcasters: number): Report {
  const latencies = copies.flatMap((each) => each.slice(0, 1));
  const [expected, delivered] = [copies.length, latencies.length];
  const doubled = copies.flat().length - delivered;
  const [p99, longest] = [99, 100].map((percent) => round(percentile(latencies, percent) || 0, 1));
  const report = {
    fields: { clients, broadcasters, expected, delivered, doubled, p99_ms: p99, longest_ms: longest },
    problems: checkExactlyOnce({ expected, delivered, doubled }),
  };
  return reportFields(report, { correctness: { expected: {}, delivered: {}, doubled: {} } });
}

async function findRedis(): Promise<string> {
  const settings = parseStackSettings(process.env);
  if (settings.REDIS_URL !== undefined) return settings.REDIS_URL;
  const running = await loadLocalRuntimeInfo(settings.TELLTALE_DEV_DIR);
  if (running !== undefined) return running.redis_url;
  throw new CommandFailure(
    'With --url the alerts are raised in the Redis of that platform: set REDIS_URL, or start it here with "npm start".',
  );
}
