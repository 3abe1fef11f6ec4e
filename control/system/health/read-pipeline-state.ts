import { entryTimeMs } from '../../../contracts/redis/entry-time.ts';
import { parseInstallationRecord } from '../../../contracts/redis/installation-record.ts';
import { NOTIFY_CURSOR_FIELD, parseProbeRecord } from '../../../contracts/redis/probe-record.ts';
import { QUORUM_CURSOR_FIELD } from '../../../contracts/redis/quorum-checkpoint.ts';
import { consumerGroups, redisKeys, type LeaseName } from '../../../contracts/redis/redis-keys.ts';
import { PIPELINE_SERVICES, WORKER_STREAMS } from '../../../core/health/finding.ts';
import type { InstallationState } from '../../../core/health/installation.ts';
import { NOTIFIER_NOT_RUNNING, type PipelineState, type ProbeResult } from '../../../core/health/pipeline.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import type { ShardProgressReader } from '../../../platform/redis/shard-progress.ts';
import type { BacklogReader } from '../../../platform/redis/stream-backlog.ts';
import type { StoredProbeStage } from './read-database.ts';

/** The notifier probes every 10 s, and a probe that times out takes up to 20 s more. */
const PROBE_STALE_AFTER_MS = 35_000;

export interface PipelineReaders {
  readonly backlog: BacklogReader;
  readonly progress: ShardProgressReader;
}

export async function readRedisClockMs(redis: Redis): Promise<number> {
  const [seconds = 0, micros = 0] = (await redis.time()).map(Number);
  return seconds * 1000 + Math.floor(micros / 1000);
}

/** Reads leases and backlogs directly from Redis, using its clock, so that no service has to report them. */
export async function readPipelineState(redis: Redis, readers: PipelineReaders): Promise<PipelineState> {
  const [nowMs, count] = await Promise.all([readRedisClockMs(redis), redis.get(redisKeys.shardCount)]);
  const shards = Array.from({ length: Number(count) || 0 }, (_, shard) => shard);
  const ownerOf = async (tag: LeaseName): Promise<string | undefined> => {
    const [owner, until] = await redis.hmget(redisKeys.lease(tag), 'owner', 'until');
    return Number(until ?? 0) > nowMs ? (owner ?? undefined) : undefined;
  };
  const ageAfterS = async (stream: string, position: string | null): Promise<number> => {
    const [next] = await redis.xrange(stream, `(${position ?? '0'}`, '+', 'COUNT', 1);
    return next === undefined ? 0 : Math.max(0, nowMs - entryTimeMs(...next)) / 1000;
  };
  const logs = shards.map((shard) => ({ key: redisKeys.readings(shard), group: consumerGroups.persist }));
  const [progress, streamOwners, [alerts, ...backlogs], association, cursor, brokerFailure] = await Promise.all([
    readers.progress(shards),
    Promise.all(WORKER_STREAMS.map(ownerOf)),
    readers.backlog([{ key: redisKeys.alerts, group: consumerGroups.storeAlerts }, ...logs]),
    redis.hget(redisKeys.associate, QUORUM_CURSOR_FIELD).then((position) => ageAfterS(redisKeys.triggers, position)),
    redis.hget(redisKeys.notifyLog, NOTIFY_CURSOR_FIELD),
    redis.get(redisKeys.brokerFailure),
  ]);
  const shardOwners = progress.map(({ owner, ownedUntilMs }) => (ownedUntilMs > nowMs ? owner : undefined));
  const detection = progress.map(({ unevaluatedSinceMs = nowMs }) => Math.max(0, nowMs - unevaluatedSinceMs) / 1000);
  // Nothing of a log is stored before a worker has created its group.
  const storing = await Promise.all(
    logs.map(
      async ({ key }, shard) => backlogs[shard] ?? { entries: await redis.xlen(key), ageS: await ageAfterS(key, null) },
    ),
  );
  return {
    workers: new Set([...shardOwners, ...streamOwners].filter((owner) => owner !== undefined)).size,
    unownedShards: shards.filter((shard) => shardOwners[shard] === undefined),
    unownedStreams: WORKER_STREAMS.filter((_, index) => streamOwners[index] === undefined),
    detectionAgeS: Math.max(association, ...detection),
    storing: {
      entries: storing.reduce((sum, { entries }) => sum + entries, 0),
      ageS: Math.max(0, ...storing.map(({ ageS }) => ageS)),
    },
    brokerFailure: brokerFailure ?? undefined,
    unstoredAlertAgeS: alerts?.ageS ?? 0,
    unnotifiedAlertAgeS: cursor === null ? 0 : await ageAfterS(redisKeys.alerts, String(JSON.parse(cursor))),
  };
}

/** Returns the newer of the probe results in Redis and PostgreSQL; undefined if no notifier has ever probed. */
export async function readProbeResult(
  redis: Redis,
  stored: readonly StoredProbeStage[],
): Promise<ProbeResult | undefined> {
  const [nowMs, json] = await Promise.all([readRedisClockMs(redis), redis.get(redisKeys.probe)]);
  const record = parseProbeRecord(json);
  if (record === undefined && stored.length === 0) return undefined;
  const recordAgeMs = record === undefined ? Infinity : nowMs - record.checked_ms;
  const storedAgeMs = Math.min(...stored.map(({ age_ms: ageMs }) => ageMs));
  const isRecord = record !== undefined && recordAgeMs <= storedAgeMs;
  // Ignore stale rows of stages that are no longer probed.
  const latest = stored.filter(({ age_ms: ageMs }) => ageMs === storedAgeMs);
  const links = (isRecord ? record.links : latest).filter(({ link }) => link !== 'channels');
  const passedMs = Math.min(...links.map(({ passed_ms: ms }) => ms ?? 0));
  const isStale = Math.min(recordAgeMs, storedAgeMs) > PROBE_STALE_AFTER_MS;
  return {
    passedMs: passedMs > 0 && passedMs < Infinity ? passedMs : undefined,
    broken: isStale
      ? [{ link: 'notifier', failure: NOTIFIER_NOT_RUNNING }]
      : PIPELINE_SERVICES.flatMap((link) => {
          const failure = links.find((each) => each.link === link)?.failure ?? null;
          return failure === null ? [] : [{ link, failure }];
        }),
    isEndToEnd: links.some(({ link }) => link === 'ingest'),
    writeFailure: isRecord && !isStale ? (record.write_failure ?? undefined) : undefined,
    isStreamOnly: record?.stream_only ?? false,
  };
}

/** Pushes are rare, so a failure stands until the next delivery, or for this long. */
const PUSH_FAILURE_LASTS_MS = 7 * 24 * 3_600_000;

/** Long enough to bridge the pauses of a program that polls. */
const RESTRICTED_CLIENT_LASTS_MS = 15 * 60_000;

/** Omits what no notifier has observed recently, as after a rollback. */
export async function readInstallationState(redis: Redis): Promise<InstallationState> {
  const [nowMs, hash] = await Promise.all([readRedisClockMs(redis), redis.hgetall(redisKeys.installation)]);
  const recent = <Part extends { readonly checkedMs: number }>(
    part: Part | undefined,
    withinMs = PROBE_STALE_AFTER_MS,
  ): Part | undefined => (part !== undefined && Math.abs(nowMs - part.checkedMs) <= withinMs ? part : undefined);
  const { disk, api, notices, heartbeat, residentPush, pushServices, backup, ...asRecorded } =
    parseInstallationRecord(hash);
  const failureOf = (result: typeof residentPush): string | undefined =>
    nowMs - (result?.checkedMs ?? 0) <= PUSH_FAILURE_LASTS_MS ? (result?.failure ?? undefined) : undefined;
  const pushFailure = failureOf(residentPush);
  const failingPushServices = pushServices.flatMap(([service, result]) => {
    const failure = failureOf(result);
    return failure === undefined ? [] : [{ service, failure }];
  });
  const showsPush = (pushFailure ?? failingPushServices[0]) !== undefined && (await hasPushAudience(redis));
  return {
    disk: recent(disk),
    api: recent(api),
    notices: recent(notices),
    heartbeat: recent(heartbeat),
    ...(showsPush && { pushFailure, failingPushServices }),
    // A record from a wrong clock must not pass as recent for years.
    ...(backup && { backup: { ...backup, ageS: Math.abs(nowMs - backup.checkedMs) / 1000 } }),
    ...asRecorded,
    ntfyQuota: recent(asRecorded.ntfyQuota),
    replies: recent(asRecorded.replies),
    restrictedClient: recent(asRecorded.restrictedClient, RESTRICTED_CLIENT_LASTS_MS),
  };
}

async function hasPushAudience(redis: Redis): Promise<boolean> {
  return (await readResidentSettings(redis)).mode !== 'off' && (await redis.exists(redisKeys.pushSubscribers)) === 1;
}
