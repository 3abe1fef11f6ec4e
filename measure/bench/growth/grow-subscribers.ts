import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis } from '../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { BenchContext } from '../bench.ts';
import { measureFanOut, type FanOutPlan } from '../fan-out/alert-phase.ts';
import { AlertGenerator, LOAD_TEST_FILTERS } from '../fan-out/alert-source.ts';
import { SubscriberThread } from '../fan-out/subscriber-thread.ts';
import { openPrivateRedis } from '../private-redis.ts';
import { startPrivateService } from '../private-service.ts';
import type { ScalingCurve, CurvePoint } from './curve.ts';

/** Enough single alerts at each size for the CPU time to be measurable. */
const PLANS: readonly FanOutPlan[] = [
  { sockets: 100, groups: 400, size: 1, everyMs: 25 },
  { sockets: 1000, groups: 100, size: 1, everyMs: 100 },
  { sockets: 10_000, groups: 30, size: 1, everyMs: 250 },
];
const MAX_SOCKETS = Math.max(...PLANS.map(({ sockets }) => sockets));
const LIVE_WITHIN_MS = 60_000;
const SETTLE_MS = 1000;

export async function measureSubscriberScaling({
  folder,
  guard,
  stop,
  progress,
  durable,
}: BenchContext): Promise<ScalingCurve> {
  const own = join(folder, 'subscribers');
  await mkdir(own);
  await using redis = await openPrivateRedis(join(own, 'redis'), durable === true ? 'always' : 'everysec', guard);
  const client = openRedis({ url: redis.url, name: 'bench', mode: 'offline-queue' }, createLogger('bench', 'silent'));
  try {
    const port = await findFreePort();
    await using broadcaster = await startPrivateService({
      name: 'broadcaster',
      stores: { redisUrl: redis.url, databaseUrl: '' },
      folder: own,
      guard,
      port,
      settings: {
        TELLTALE_BROADCASTER_MAX_PER_ADDRESS: String(MAX_SOCKETS),
        TELLTALE_BROADCASTER_CONNECTS_PER_S: String(MAX_SOCKETS),
      },
    });
    await broadcaster.untilReady();
    const source = new AlertGenerator(client, 'growth');
    const message = JSON.stringify({ type: 'subscribe', filters: LOAD_TEST_FILTERS });
    const points: CurvePoint[] = [];
    const problems: string[] = [];
    for (const plan of PLANS) {
      const { sockets } = plan;
      progress(`${sockets} subscribers`);
      await using subscribers = await SubscriberThread.open({ port, sockets, message });
      await subscribers.untilLive(sockets, LIVE_WITHIN_MS);
      await delay(SETTLE_MS, undefined, { signal: stop });
      // Warm-up.
      await measureFanOut(subscribers, broadcaster.pid, source, { ...plan, groups: Math.ceil(plan.groups / 10) }, stop);
      const { cpuUs, delivered, expected } = await measureFanOut(subscribers, broadcaster.pid, source, plan, stop);
      points.push({ count: sockets, cost: cpuUs });
      if (delivered !== expected) problems.push(`${delivered} alerts were delivered of ${expected}`);
    }
    return {
      ...{ name: 'subscribers', costOf: 'sending an alert', by: 'subscribers', unit: 'µs' },
      ...{ points, problems },
    };
  } finally {
    client.disconnect();
  }
}
