import { randomUUID } from 'node:crypto';
import { MAX_PIECE_BYTES, type DeviceStatus } from '../../contracts/protocol/management.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import {
  nextStatusRecord,
  rebootLoopEndMs,
  statusRecordSchema,
  type StatusRecord,
} from '../../contracts/redis/status-record.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { execOrThrow } from './exec-or-throw.ts';
import type { Redis } from './open-redis.ts';

/** What ingest serves to managed devices, and the statuses that they report. All of it can be rebuilt. */

/** Fields per command, so that a large fleet does not block Redis. */
const PAGE = 500;
const UPLOAD_TTL_S = 600;

/** Offers a signed configuration to its device. Replies to its readings name the version within two seconds. */
export async function publishConfig(redis: Redis, deviceId: string, version: number, text: string): Promise<void> {
  await execOrThrow(
    redis
      .multi()
      .hset(redisKeys.deviceConfigs, deviceId, text)
      .hset(redisKeys.issuedVersions, deviceId, version)
      .set(redisKeys.issuedRevision, randomUUID()),
  );
}

export async function withdrawConfig(redis: Redis, deviceId: string): Promise<void> {
  await execOrThrow(
    redis
      .multi()
      .hdel(redisKeys.deviceConfigs, deviceId)
      .hdel(redisKeys.issuedVersions, deviceId)
      .set(redisKeys.issuedRevision, randomUUID()),
  );
}

/** Removes everything about a deleted device. */
export async function forgetDevice(redis: Redis, deviceId: string): Promise<void> {
  await withdrawConfig(redis, deviceId);
  await execOrThrow(redis.multi().hdel(redisKeys.deviceStatuses, deviceId).zrem(redisKeys.rebootLoops, deviceId));
}

/** The version of every published configuration, by device. */
export async function readIssuedVersions(redis: Redis): Promise<Map<string, number>> {
  const versions = new Map<string, number>();
  for await (const [id, version] of readFields(redis, redisKeys.issuedVersions)) versions.set(id, Number(version));
  return versions;
}

/** @param publicKey uncompressed point, base64url */
export async function publishConfigKey(redis: Redis, publicKey: string): Promise<void> {
  await redis.set(redisKeys.configKey, publicKey);
}

/** Offers a firmware image. It is written in pieces, so that alerts do not wait behind it, and appears only when whole. */
export async function publishImage(redis: Redis, sha256: string, bytes: Uint8Array): Promise<void> {
  const [upload, image] = [redisKeys.firmwareImage(`upload:${randomUUID()}`), redisKeys.firmwareImage(sha256)];
  await redis.set(upload, '', 'EX', UPLOAD_TTL_S);
  for (let at = 0; at < bytes.length; at += MAX_PIECE_BYTES) {
    const piece = Buffer.from(bytes.subarray(at, at + MAX_PIECE_BYTES));
    if ((await redis.append(upload, piece)) === at + piece.length) continue;
    await redis.unlink(upload);
    throw new Error('Redis lost or repeated a piece of the firmware image');
  }
  await execOrThrow(redis.multi().rename(upload, image).persist(image));
}

export async function withdrawImage(redis: Redis, sha256: string): Promise<void> {
  await redis.unlink(redisKeys.firmwareImage(sha256));
}

export async function hasImage(redis: Redis, sha256: string): Promise<boolean> {
  return (await redis.exists(redisKeys.firmwareImage(sha256))) === 1;
}

/** The newest status by device; of all devices unless ids are given. */
export async function readStatuses(redis: Redis, ids?: readonly string[]): Promise<Map<string, StatusRecord>> {
  const records = new Map<string, StatusRecord>();
  for await (const [id, json] of readFields(redis, redisKeys.deviceStatuses, ids)) {
    const record = parseJsonWithSchema(statusRecordSchema, json);
    if (record !== undefined) records.set(id, record);
  }
  return records;
}

/** Stores a status, and returns the device's signed configuration if it has one. */
export async function recordStatus(
  redis: Redis,
  deviceId: string,
  status: DeviceStatus,
  receivedMs: number,
): Promise<string | undefined> {
  const [previous, issued, config] = await Promise.all([
    readStatuses(redis, [deviceId]),
    redis.hget(redisKeys.issuedVersions, deviceId),
    redis.hget(redisKeys.deviceConfigs, deviceId),
  ]);
  const record = nextStatusRecord(previous.get(deviceId), status, receivedMs, Number(issued));
  const loopEndMs = rebootLoopEndMs(record);
  await Promise.all([
    redis.hset(redisKeys.deviceStatuses, deviceId, JSON.stringify(record)),
    loopEndMs > receivedMs
      ? redis.zadd(redisKeys.rebootLoops, loopEndMs, deviceId)
      : redis.zrem(redisKeys.rebootLoops, deviceId),
  ]);
  return config ?? undefined;
}

async function* readFields(redis: Redis, key: string, ids?: readonly string[]): AsyncGenerator<[string, string]> {
  if (ids === undefined) {
    for await (const page of redis.hscanStream(key, { count: PAGE }) as AsyncIterable<string[]>) {
      for (let at = 0; at < page.length; at += 2) yield [page[at] ?? '', page[at + 1] ?? ''];
    }
    return;
  }
  for (let start = 0; start < ids.length; start += PAGE) {
    const values = await redis.hmget(key, ...ids.slice(start, start + PAGE));
    for (const [at, value] of values.entries()) if (value !== null) yield [ids[start + at] ?? '', value];
  }
}
