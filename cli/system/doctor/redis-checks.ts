import { Cluster } from 'ioredis';
import { parseDetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { describeHosts, splitRedisUrl } from '../../../platform/config/host-list.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import {
  formatMissingAclPermissions,
  findUnsafeRedisSettings,
  REDIS_ACL_HINT,
  readServerInfo,
  UNFINISHED_DATA_MOVE_PREFIX,
} from '../../../platform/redis/check-redis.ts';
import { findMissingAclPermissions } from '../../../platform/redis/acl-permissions.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { checkClockOffset } from './clock-check.ts';
import { okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

/** Fraction of `maxmemory` above which to warn. */
const NEARLY_FULL = 0.8;

/**
 * Checks Redis memory usage against `maxmemory`.
 * @param memory the `memory` section of `INFO`
 */
function checkRedisMemory(memory: ReadonlyMap<string, string>): readonly DoctorFinding[] {
  const max = Number(memory.get('maxmemory'));
  // Redis excludes replica and AOF buffers when it enforces `maxmemory`.
  const used = Number(memory.get('used_memory')) - Number(memory.get('mem_not_counted_for_evict') ?? 0);
  if (!(max > 0) || used <= max * NEARLY_FULL) return [];
  if (used >= max && memory.get('maxmemory_policy') === 'noeviction') {
    return [
      problemFinding(
        'redis-settings',
        `Redis is out of memory (${used} of ${max} bytes): it rejects writes, and devices receive HTTP 503`,
        'raise maxmemory ("CONFIG SET maxmemory", and its configuration), then check the backlog and the dead letters',
      ),
    ];
  }
  return [
    warningFinding(
      'redis-settings',
      `Redis has used ${Math.round((100 * used) / max)} % of its maxmemory`,
      'raise maxmemory, or check the backlog and the dead letters',
    ),
  ];
}

/**
 * Checks that the last AOF write succeeded.
 * @param persistence the `persistence` section of `INFO`
 */
function checkRedisDisk(persistence: ReadonlyMap<string, string>): readonly DoctorFinding[] {
  const status = persistence.get('aof_last_write_status') ?? 'ok';
  if (status === 'ok') return [];
  return [
    problemFinding(
      'redis-settings',
      `Redis cannot write its append-only file (aof_last_write_status ${status}): it rejects writes`,
      'free disk space, or check the disk and directory permissions; the Redis log names the error, and Redis recovers automatically',
    ),
  ];
}

const TIMEOUT_MS = 4000;

export interface RedisCheckResult {
  readonly findings: readonly DoctorFinding[];
  /** Registry version in Redis: null if there is none, undefined if Redis could not be queried. */
  readonly projected: string | null | undefined;
}

export async function checkRedis(
  url: string | undefined,
  shardsSetting: string | undefined,
): Promise<RedisCheckResult> {
  if (url === undefined) {
    const found = 'no Redis is configured: no platform is running here, and REDIS_URL is not set';
    return {
      findings: [problemFinding('redis', found, 'start one with "telltale start", or set REDIS_URL')],
      projected: undefined,
    };
  }
  const redis = openRedis({ url, name: 'doctor', mode: 'offline-queue' }, createLogger('doctor', 'silent'));
  let lastError = '';
  redis.on('error', (error: Error) => (lastError = error.message));
  try {
    await waitForRedis(redis, TIMEOUT_MS);
    return await inspect(redis, shardsSetting);
  } catch (error) {
    const reason = lastError || (error instanceof Error ? error.message : String(error));
    return { findings: [explainConnectionFailure(url, reason)], projected: undefined };
  } finally {
    redis.disconnect();
  }
}

function explainConnectionFailure(url: string, reason: string): DoctorFinding {
  const where = describeHosts(splitRedisUrl(url));
  if (/^(WRONGPASS|NOAUTH)/.test(reason)) {
    return problemFinding(
      'redis',
      `Redis at ${where} rejected the credentials: ${reason}`,
      'correct the user and the password in REDIS_URL',
    );
  }
  return problemFinding(
    'redis',
    `Redis at ${where} is unreachable: ${reason}`,
    'start it, or correct REDIS_URL; no alert is raised without Redis',
  );
}

async function inspect(redis: Redis, shardsSetting: string | undefined): Promise<RedisCheckResult> {
  const missing = await findMissingAclPermissions(redis);
  if (missing.length > 0) {
    return {
      findings: [problemFinding('redis', formatMissingAclPermissions(missing), REDIS_ACL_HINT)],
      projected: undefined,
    };
  }
  const version = (await readServerInfo(redis, 'server')).get('redis_version') ?? 'of an unknown version';
  const shards = await checkShards(redis, shardsSetting);
  const findings = [
    okFinding('redis', `Redis is reachable: ${version}`),
    ...(await checkServers(redis)),
    await checkClock(redis),
    shards.finding,
    ...(shards.count === undefined ? [] : await checkWork(redis, shards.count)),
  ];
  return { findings, projected: await redis.get(redisKeys.registryVersion) };
}

async function checkServers(redis: Redis): Promise<readonly DoctorFinding[]> {
  const servers = redis instanceof Cluster ? redis.nodes('all') : [redis];
  const found = (await Promise.all(servers.map(checkServer))).flat();
  return found.length === 0
    ? [okFinding('redis-settings', 'Redis persists acknowledged writes and evicts no keys')]
    : found;
}

async function checkServer(redis: Redis): Promise<readonly DoctorFinding[]> {
  const unsafe = (await findUnsafeRedisSettings(redis)).map(({ found, fix }) =>
    problemFinding('redis-settings', found, fix),
  );
  return [
    ...unsafe,
    ...(unsafe.length === 0 ? await checkFsync(redis) : []),
    ...checkRedisMemory(await readServerInfo(redis, 'memory')),
    ...checkRedisDisk(await readServerInfo(redis, 'persistence')),
  ];
}

/** Some managed Redis providers disable CONFIG GET; the check is then skipped. */
async function checkFsync(redis: Redis): Promise<readonly DoctorFinding[]> {
  const reply: unknown = await redis.call('config', 'get', 'appendfsync').catch(() => undefined);
  const values = JSON.stringify(reply ?? 'always');
  if (values.includes('always')) return [];
  return [
    warningFinding(
      'redis-settings',
      'Redis does not sync each write: the last second of acknowledged writes can be lost',
      'set "appendfsync always", or read docs/reliability.md for what is lost without it',
    ),
  ];
}

async function checkClock(redis: Redis): Promise<DoctorFinding> {
  const sentMs = Date.now();
  const [seconds = 0, micros = 0] = (await redis.time()).map(Number);
  return checkClockOffset('redis-clock', 'Redis', {
    serverMs: seconds * 1000 + micros / 1000,
    sentMs,
    receivedMs: Date.now(),
  });
}

async function checkShards(
  redis: Redis,
  setting: string | undefined,
): Promise<{ readonly finding: DoctorFinding; readonly count: number | undefined }> {
  const stored = await redis.get(redisKeys.shardCount);
  const wanted = setting === undefined || setting === '' ? String(DEFAULT_SHARD_COUNT) : setting;
  if (stored === null) {
    const finding = problemFinding(
      'shards',
      'no service has ever started on this Redis',
      'start a worker, or correct REDIS_URL',
    );
    return { finding, count: undefined };
  }
  if (stored.startsWith(UNFINISHED_DATA_MOVE_PREFIX)) {
    return {
      finding: problemFinding('shards', `this Redis holds ${stored}`, 'run "telltale move" again'),
      count: undefined,
    };
  }
  const finding =
    stored === wanted
      ? okFinding('shards', `${stored} shards`)
      : problemFinding(
          'shards',
          `this Redis holds data in ${stored} shards and TELLTALE_SHARDS is ${wanted}: services with this setting refuse to start`,
          `set TELLTALE_SHARDS=${stored}`,
        );
  return { finding, count: Number(stored) };
}

async function checkWork(redis: Redis, shardCount: number): Promise<readonly DoctorFinding[]> {
  const shards = Array.from({ length: shardCount }, (_, shard) => shard);
  return [...(await checkDetection(redis, shards)), await checkDeadLetters(redis, shards)];
}

const MAX_LAG_MS = 500;

async function checkDetection(redis: Redis, shards: readonly number[]): Promise<readonly DoctorFinding[]> {
  const reports = await Promise.all(shards.map((shard) => redis.get(redisKeys.detectLag(shard))));
  const lags = reports.flatMap((report) => (report === null ? [] : [parseDetectionLag(report).ms]));
  if (lags.length === 0) return [];
  const worstLagMs = Math.max(...lags);
  if (worstLagMs <= MAX_LAG_MS) return [okFinding('detection', 'rule evaluation is keeping up with incoming readings')];
  return [
    warningFinding(
      'detection',
      `rules are ${(worstLagMs / 1000).toFixed(1)} s behind, and high-volume devices are throttled`,
      'start another worker, have devices send less, or look for expensive rules (docs/runbooks.md, TelltaleReducedCapacity)',
    ),
  ];
}

async function checkDeadLetters(redis: Redis, shards: readonly number[]): Promise<DoctorFinding> {
  let count = 0;
  for (const shard of shards) count += await redis.xlen(redisKeys.deadLetters(shard));
  if (count === 0) return okFinding('dead-letters', 'no dead letters');
  return warningFinding(
    'dead-letters',
    `dead letters waiting to be replayed or discarded: ${count}`,
    '"telltale dlq list" shows the reasons; replay or discard them (docs/runbooks.md, Dead letters)',
  );
}
