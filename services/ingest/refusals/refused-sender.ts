import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseApiKeyRecord, type ApiKeyRecord } from '../../../contracts/redis/registry.ts';
import { parseApiKey } from '../../../core/identity/api-key.ts';
import { parseSigningKeyName } from '../../../core/identity/ids.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** What a message says of its sender; nothing of it need be true. */
export interface SaidSender {
  readonly apiKey?: string;
  readonly signatureInput?: string;
  /** Of the topic of an MQTT message. */
  readonly deviceId?: string;
}

/** Names by which the device can be found. The secret of the API key is not kept. */
export interface RefusedSender {
  readonly apiKeyId: string | undefined;
  readonly deviceId: string | undefined;
}

const KEY_ID = /;keyid="([^"]{1,200})"/;

/** Undefined when it names nobody. */
export function refusedSenderOf({ apiKey = '', signatureInput = '', deviceId }: SaidSender): RefusedSender | undefined {
  const apiKeyId = parseApiKey(apiKey)?.id;
  const signer = deviceId ?? parseSigningKeyName(KEY_ID.exec(signatureInput)?.[1] ?? '')?.deviceId;
  return apiKeyId === undefined && signer === undefined ? undefined : { apiKeyId, deviceId: signer };
}

export interface FoundSender {
  readonly device: string;
  /** What is known of its API key; undefined for one that nobody has given out, or none. */
  readonly apiKey: ApiKeyRecord | undefined;
}

/** The devices in the registry that are meant, in order; undefined for none. */
export async function findSenders(
  redis: Redis,
  senders: readonly RefusedSender[],
): Promise<readonly (FoundSender | undefined)[]> {
  const records = await redis.hmget(redisKeys.apiKeys, ...senders.map(({ apiKeyId }) => apiKeyId ?? ''));
  const apiKeys = records.map((json) => (json === null ? undefined : parseApiKeyRecord(json)));
  const pipeline = redis.pipeline();
  const devices = senders.map(({ deviceId }, index) => apiKeys[index]?.device ?? deviceId ?? '');
  for (const device of devices) pipeline.hexists(redisKeys.devices, device);
  const known = (await pipeline.exec()) ?? [];
  return devices.map((device, index) => (known[index]?.[1] === 1 ? { device, apiKey: apiKeys[index] } : undefined));
}
