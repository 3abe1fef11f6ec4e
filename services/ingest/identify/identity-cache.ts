import { hash as sha256, timingSafeEqual } from 'node:crypto';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseApiKeyRecord,
  parseDeviceRecord,
  type ApiKeyRecord,
  type DeviceRecord,
} from '../../../contracts/redis/registry.ts';
import { parseApiKey } from '../../../core/identity/api-key.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { RegistryRecordCache } from '../../../platform/redis/registry-record-cache.ts';
import { RedisCallBatcher } from '../../../platform/redis/call-batcher.ts';
import type { ClaimedSender } from '../message.ts';

interface CachedApiKey {
  readonly record: ApiKeyRecord;
  /** SHA-256 of the API key's text, 32 bytes. */
  readonly hash: Uint8Array;
}

/** Maximum records per HMGET; larger batches block Redis. */
const MAX_BATCH = 64;

type Maybe<T> = T | undefined | Promise<T | undefined>;

/** Resolves senders to devices through a cache of the registry projection. Lookups reject if Redis fails. */
export class DeviceIdentityCache {
  readonly #apiKeys: RegistryRecordCache<CachedApiKey>;
  readonly #devices: RegistryRecordCache<DeviceRecord>;

  /** @param maxKnown capacity of each cache; an API key and its device take 1.4 kB together */
  constructor(redis: Redis, maxKnown: number) {
    this.#apiKeys = new RegistryRecordCache({
      read: createBatchedReader(redis, redisKeys.apiKeys, readApiKey),
      maxKnown,
    });
    this.#devices = new RegistryRecordCache({
      read: createBatchedReader(redis, redisKeys.devices, parseDeviceRecord),
      maxKnown,
    });
  }

  get size(): number {
    return this.#apiKeys.size + this.#devices.size;
  }

  clear(): void {
    this.#apiKeys.clear();
    this.#devices.clear();
  }

  /**
   * Returns undefined for unknown, wrong, expired and revoked API keys alike, so that clients cannot distinguish them.
   */
  find(sender: ClaimedSender, nowMs: number): Maybe<DeviceRecord> {
    if (sender.kind === 'topic') return this.#devices.find(sender.deviceId);
    const presented = parseApiKey(sender.text);
    if (presented === undefined) return undefined;
    const known = this.#apiKeys.find(presented.id);
    if (known instanceof Promise) return known.then((apiKey) => this.#ownerOf(apiKey, sender.text, nowMs));
    return this.#ownerOf(known, sender.text, nowMs);
  }

  #ownerOf(apiKey: CachedApiKey | undefined, presented: string, nowMs: number): Maybe<DeviceRecord> {
    if (apiKey === undefined || !isValidApiKey(apiKey, presented, nowMs)) return undefined;
    return this.#devices.find(apiKey.record.device);
  }
}

function isValidApiKey({ record, hash }: CachedApiKey, presented: string, nowMs: number): boolean {
  if (!timingSafeEqual(sha256('sha256', presented, 'buffer'), hash)) return false;
  const { not_before_ms: notBeforeMs, not_after_ms: notAfterMs, revoked_at_ms: revokedAtMs } = record;
  if (revokedAtMs !== null && nowMs >= revokedAtMs) return false;
  if (notBeforeMs !== null && nowMs < notBeforeMs) return false;
  return notAfterMs === null || nowMs <= notAfterMs;
}

function readApiKey(json: string): CachedApiKey {
  const record = parseApiKeyRecord(json);
  return { record, hash: Buffer.from(record.hash, 'base64url') };
}

/** Creates a reader for one Redis hash that batches concurrent lookups into one HMGET. */
function createBatchedReader<V>(
  redis: Redis,
  hash: string,
  parse: (json: string) => V,
): (id: string) => Promise<V | undefined> {
  const batcher = new RedisCallBatcher<string, string | null>({
    redis,
    maxBatch: MAX_BATCH,
    run: (ids) => redis.hmget(hash, ...ids),
  });
  return async (id) => {
    const json = await batcher.run(0, id);
    return json === null ? undefined : parse(json);
  };
}
