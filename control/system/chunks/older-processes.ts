/**
 * Releases up to 38b2dba cannot read chunks: their workers skip them in rules and make them dead letters, and their API
 * and jobs processes do not see them in the database. Those releases announce no version, so they are recognised by
 * the names that they use in Redis.
 */
import { Cluster } from 'ioredis';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Starts the id of every worker that can read chunks. Older workers have a plain UUID. */
export const CHUNK_CAPABLE_WORKER_PREFIX = 'chunks:';
/** Later releases prefix their connection names with `telltale-`. */
const OLDER_CONNECTION_NAMES: ReadonlySet<string> = new Set(['worker', 'api', 'jobs']);

/** Counts by heartbeat, which needs no administrative command. */
export async function countOutdatedWorkers(redis: Redis): Promise<number> {
  const workers = await redis.zrange(redisKeys.workers, '0', '-1');
  return workers.filter((id) => !id.startsWith(CHUNK_CAPABLE_WORKER_PREFIX)).length;
}

export interface OutdatedProcess {
  readonly service: string;
  /** The address from which it connects to Redis. */
  readonly host: string;
}

/** Lists the older processes that are connected to Redis, even frozen ones. Rejects if `CLIENT LIST` is not allowed. */
export async function listOutdatedProcesses(redis: Redis): Promise<OutdatedProcess[]> {
  const nodes = redis instanceof Cluster ? redis.nodes('master') : [redis];
  const found = new Map<string, OutdatedProcess>();
  for (const node of nodes) {
    const ownDatabase = String(node.options.db ?? 0);
    for (const line of String(await node.client('LIST')).split('\n')) {
      const field = (name: string): string => new RegExp(`(?:^| )${name}=(\\S*)`).exec(line)?.[1] ?? '';
      const [service, host] = [field('name'), field('addr').replace(/:\d+$/, '')];
      if (OLDER_CONNECTION_NAMES.has(service) && field('db') === ownDatabase)
        found.set(service + host, { service, host });
    }
  }
  return [...found.values()].sort((a, b) => a.service.localeCompare(b.service) || a.host.localeCompare(b.host));
}
