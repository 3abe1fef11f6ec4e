import { hostname } from 'node:os';
import { z } from 'zod';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { ServiceContext } from '../lifecycle/run-service.ts';
import type { Redis } from './open-redis.ts';

const listener = { host: z.string(), port: z.int() };
const exposureSchema = z.discriminatedUnion('service', [
  z.object({
    service: z.literal('broadcaster'),
    ...listener,
    mode: z.literal([true, false, 'earthquakes']),
    verifies_tokens: z.boolean(),
  }),
  z.object({ service: z.literal('api'), ...listener, public_page: z.boolean() }),
]);
/** What a running process serves to anonymous clients. */
export type AnonymousAccessConfig = z.infer<typeof exposureSchema>;

const addressSchema = z.object({ ...listener, machine: z.string() });
const WILDCARDS = new Set(['0.0.0.0', '::']);

const REPORT_INTERVAL_MS = 20_000;
/** The report of a killed process disappears after this time. */
const TTL_MS = 3 * REPORT_INTERVAL_MS;

/** Publishes a process's exposure while it runs, for `doctor`, which may not have its environment or reach its port. */
export async function reportAnonymousAccess(
  redis: Redis,
  exposure: AnonymousAccessConfig,
  { log, resources }: Pick<ServiceContext<unknown>, 'log' | 'resources'>,
): Promise<void> {
  const member = JSON.stringify({ ...exposure, machine: hostname() });
  const onError = (error: unknown): void => log.debug({ err: error }, 'cannot report the exposure');
  const report = async (): Promise<void> => {
    const nowMs = await readClock(redis);
    await Promise.all([
      redis.zadd(redisKeys.exposure, nowMs + TTL_MS, member),
      redis.zremrangebyscore(redisKeys.exposure, 0, nowMs),
    ]);
  };
  const timer = setInterval(() => void report().catch(onError), REPORT_INTERVAL_MS);
  resources.deferBestEffort('exposure report', async () => {
    clearInterval(timer);
    await redis.zrem(redisKeys.exposure, member).catch(onError);
  });
  await removeSuperseded(redis, exposure).catch(onError);
  await report().catch(onError);
}

/** Removes the report of a killed predecessor on the same address, which would contradict ours until it expires. */
async function removeSuperseded(redis: Redis, { host, port }: AnonymousAccessConfig): Promise<void> {
  const superseded = (await redis.zrange(redisKeys.exposure, 0, '-1')).filter((json) => {
    const other = addressSchema.safeParse(JSON.parse(json)).data;
    if (other?.machine !== hostname() || other.port !== port) return false;
    return other.host === host || WILDCARDS.has(host) || WILDCARDS.has(other.host);
  });
  if (superseded.length > 0) await redis.zrem(redisKeys.exposure, ...superseded);
}

export async function readAnonymousAccessReports(redis: Redis): Promise<readonly AnonymousAccessConfig[]> {
  const members = await redis.zrangebyscore(redisKeys.exposure, await readClock(redis), '+inf');
  return members.flatMap((json) => exposureSchema.safeParse(JSON.parse(json)).data ?? []);
}

/** Redis's clock, so that skew between machines cannot hide a report. */
async function readClock(redis: Redis): Promise<number> {
  const [seconds] = await redis.time();
  return Number(seconds) * 1000;
}
