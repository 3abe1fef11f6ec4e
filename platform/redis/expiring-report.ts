import type { ServiceContext } from '../lifecycle/run-service.ts';
import type { Redis } from './open-redis.ts';
import { writeTransient } from './script.ts';

const REPORT_INTERVAL_MS = 20_000;
/** The report of a killed process disappears after this time. */
const TTL_MS = 3 * REPORT_INTERVAL_MS;

/** Keeps a report in a sorted set, scored by its expiry, while the process runs. Never rejects. */
export async function keepReported(
  redis: Redis,
  key: string,
  content: object,
  { log, resources }: Pick<ServiceContext<unknown>, 'log' | 'resources'>,
): Promise<void> {
  const member = JSON.stringify(content);
  const onError = (error: unknown): void => log.debug({ err: error, key }, 'cannot update a report');
  let isStopped = false;
  const report = async (): Promise<void> => {
    const nowMs = await readClock(redis);
    if (isStopped) return;
    await Promise.all([
      writeTransient(redis, 'zadd', key, nowMs + TTL_MS, member),
      redis.zremrangebyscore(key, 0, nowMs),
    ]);
  };
  const timer = setInterval(() => void report().catch(onError), REPORT_INTERVAL_MS);
  resources.deferBestEffort(`report in ${key}`, async () => {
    isStopped = true;
    clearInterval(timer);
    if (redis.status === 'ready') await redis.zrem(key, member).catch(onError);
  });
  await report().catch(onError);
}

export async function readReports(redis: Redis, key: string): Promise<readonly unknown[]> {
  const members = await redis.zrangebyscore(key, await readClock(redis), '+inf');
  return members.map((json): unknown => JSON.parse(json));
}

/** Redis's clock, so that skew between machines cannot hide a report. */
async function readClock(redis: Redis): Promise<number> {
  const [seconds] = await redis.time();
  return Number(seconds) * 1000;
}
