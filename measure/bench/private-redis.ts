import { randomBytes } from 'node:crypto';
import { Redis } from 'ioredis';
import { startRedis } from '../../runtime/servers/start-redis.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';

export type AppendFsyncPolicy = 'always' | 'everysec';

export interface TemporaryRedis extends AsyncDisposable {
  readonly url: string;
  readonly client: Redis;
  /** Longest AOF fsync stall in milliseconds; 0 if none exceeded 10 ms. */
  readonly longestFsyncMs: () => Promise<number>;
}

const LATENCY_THRESHOLD_MS = 10;

const STOP_DEADLINE_MS = 10_000;

/** Starts an empty redis-server with the development stack's settings and the given `appendfsync` policy. */
export async function openTemporaryRedis(
  folder: string,
  fsync: AppendFsyncPolicy,
  guard: OrphanProcessGuard,
): Promise<TemporaryRedis> {
  const password = randomBytes(18).toString('base64url');
  const server = await startRedis({ port: await findFreePort(), password, folder }, guard);
  const client = new Redis(server.url);
  const close = async () => {
    client.disconnect();
    await server.process.stop(STOP_DEADLINE_MS);
  };
  try {
    await client.config('SET', 'appendfsync', fsync);
    await client.config('SET', 'latency-monitor-threshold', LATENCY_THRESHOLD_MS);
  } catch (error) {
    await close();
    throw error;
  }
  return { url: server.url, client, longestFsyncMs: () => readLongestFsync(client), [Symbol.asyncDispose]: close };
}

/** LATENCY LATEST returns [name, timestamp, latest duration, maximum duration] per event. */
async function readLongestFsync(client: Redis): Promise<number> {
  const events: unknown = await client.call('LATENCY', 'LATEST');
  if (!Array.isArray(events)) return 0;
  const fsync: unknown = events.find((event) => Array.isArray(event) && event[0] === 'aof-fsync-always');
  return Array.isArray(fsync) ? Number(fsync[3]) : 0;
}
