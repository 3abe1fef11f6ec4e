import { Cluster } from 'ioredis';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { StartupError } from '../lifecycle/startup-error.ts';
import { findMissingAclPermissions, type RedisAclScope } from './acl-permissions.ts';
import type { Redis } from './open-redis.ts';

/** Throws if Redis lacks required permissions or could lose acknowledged data (key eviction, no append-only file). */
export async function assertSafeRedisConfig(redis: Redis, neededBy: RedisAclScope): Promise<void> {
  if (redis instanceof Cluster) {
    await checkNodesAreSafe(redis, neededBy);
    return;
  }
  if (parseInfo(await redis.info('cluster')).get('cluster_enabled') === '1') {
    throw new StartupError(
      'REDIS_URL names one node of a cluster. Name several of its nodes, separated by commas, and Telltale finds the others.',
    );
  }
  await checkServerIsSafe(redis, neededBy);
}

/** Checks the reachable nodes only, so that one node's outage does not prevent startup. */
async function checkNodesAreSafe(cluster: Cluster, neededBy: RedisAclScope): Promise<void> {
  const checks = await Promise.allSettled(cluster.nodes('all').map((node) => checkServerIsSafe(node, neededBy)));
  const failures = checks.flatMap((check): unknown[] => (check.status === 'rejected' ? [check.reason] : []));
  const unsafe = failures.find((failure) => failure instanceof StartupError);
  if (unsafe !== undefined) throw unsafe;
  if (failures.length === checks.length) {
    throw failures[0] instanceof Error ? failures[0] : new Error('the cluster has no nodes');
  }
}

async function checkServerIsSafe(redis: Redis, neededBy: RedisAclScope): Promise<void> {
  const missing = await findMissingAclPermissions(redis, neededBy);
  if (missing.length > 0) throw new StartupError(`${formatMissingAclPermissions(missing)}. ${REDIS_ACL_HINT}.`);
  const [unsafe] = await findUnsafeRedisSettings(redis);
  if (unsafe !== undefined) throw new StartupError(`${unsafe.found}. ${unsafe.fix}.`);
}

export const REDIS_ACL_HINT = 'Give it the rights that docs/own-servers.md names under "Redis"';

export function formatMissingAclPermissions(missing: readonly string[]): string {
  return `The user in REDIS_URL lacks permissions that Telltale needs: ${missing.join(', ')}`;
}

/** Redis 7 added the script flags that let alerts go out when memory is full. */
const MIN_VERSION = 7;

/** A Redis setting that risks data loss, with its fix. Neither text ends in a full stop. */
export interface UnsafeRedisSetting {
  readonly setting: 'version' | 'maxmemory-policy' | 'appendonly';
  readonly found: string;
  readonly fix: string;
}

/** @param redis a single server or cluster node */
export async function findUnsafeRedisSettings(redis: Redis): Promise<readonly UnsafeRedisSetting[]> {
  const version = parseInfo(await redis.info('server')).get('redis_version') ?? '';
  const isOld = Number.parseInt(version, 10) < MIN_VERSION;
  const old: UnsafeRedisSetting = {
    setting: 'version',
    found: `Redis ${version} is too old`,
    fix: 'Upgrade to Redis 7.0 or newer, or to Valkey',
  };
  const policy = parseInfo(await redis.info('memory')).get('maxmemory_policy');
  const hasAof = parseInfo(await redis.info('persistence')).get('aof_enabled') === '1';
  const evicts: UnsafeRedisSetting = {
    setting: 'maxmemory-policy',
    found: `Redis evicts keys (maxmemory-policy ${policy ?? 'unknown'}), so acknowledged readings could vanish`,
    fix: 'Set "maxmemory-policy noeviction"',
  };
  const noAof: UnsafeRedisSetting = {
    setting: 'appendonly',
    found: 'Redis keeps no append-only file, so acknowledged readings would not survive its restart',
    fix: 'Set "appendonly yes" and "appendfsync always"',
  };
  return [...(isOld ? [old] : []), ...(policy === 'noeviction' ? [] : [evicts]), ...(hasAof ? [] : [noAof])];
}

export async function readServerInfo(redis: Redis, section: string): Promise<ReadonlyMap<string, string>> {
  return parseInfo(await redis.info(section));
}

/** Throws if Redis does not support WAITAOF. */
export async function assertWaitAofSupported(redis: Redis): Promise<void> {
  const reply: unknown = await redis.call('command', 'info', 'waitaof');
  if (Array.isArray(reply) && reply[0] !== null) return;
  const version = parseInfo(await redis.info('server')).get('redis_version') ?? 'unknown';
  throw new StartupError(
    `TELLTALE_INGEST_WAIT_FOR=disk needs Redis 7.2 or newer, and this is ${version}. Set TELLTALE_INGEST_WAIT_FOR=memory.`,
  );
}

/** Stored in place of the shard count, followed by the source folder, while `telltale move` fills this Redis. */
export const UNFINISHED_DATA_MOVE_PREFIX = 'an unfinished move of ';
/** Stored in place of the shard count while `telltale restore` runs. */
export const UNFINISHED_RESTORE = 'an unfinished restore';

/**
 * The first service to start records the shard count. A different count is rejected: it would split a device's history.
 */
export async function initOrVerifyShardCount(redis: Redis, shardCount: number): Promise<void> {
  await redis.setnx(redisKeys.shardCount, String(shardCount));
  const recorded = await redis.get(redisKeys.shardCount);
  if (recorded?.startsWith(UNFINISHED_DATA_MOVE_PREFIX) === true) {
    throw new StartupError('"telltale move" has not finished copying into this Redis. Wait for it, or run it again.');
  }
  if (recorded === UNFINISHED_RESTORE) {
    throw new StartupError('"telltale restore" has not finished. Wait for it, or run it again.');
  }
  if (recorded !== String(shardCount)) {
    throw new StartupError(
      `This Redis holds data in ${recorded ?? 'no'} shards and TELLTALE_SHARDS is ${shardCount}. Set TELLTALE_SHARDS=${recorded ?? ''}.`,
    );
  }
}

function parseInfo(info: string): ReadonlyMap<string, string> {
  return new Map(
    info
      .split('\r\n')
      .filter((line) => line.includes(':'))
      .map((line): [string, string] => {
        const colon = line.indexOf(':');
        return [line.slice(0, colon), line.slice(colon + 1)];
      }),
  );
}
