import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseApiKeyRecord, type ApiKeyRecord } from '../../../contracts/redis/registry.ts';
import { parseApiKey } from '../../../core/identity/api-key.ts';
import { parseQualifiedKeyId } from '../../../core/identity/ids.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Unverified fields of a message that may identify its sender. */
export interface SenderHints {
  readonly apiKey?: string;
  readonly signatureInput?: string;
  /** Device id from the MQTT topic. */
  readonly deviceId?: string;
}

/** Identifiers for looking up a rejected sender. Never includes the API key's secret. */
export interface RejectedSender {
  readonly apiKeyId: string | undefined;
  readonly deviceId: string | undefined;
}

const KEY_ID = /;keyid="([^"]{1,200})"/;

/** Returns undefined if the message names neither an API key nor a device. */
export function rejectedSenderOf({
  apiKey = '',
  signatureInput = '',
  deviceId,
}: SenderHints): RejectedSender | undefined {
  const apiKeyId = parseApiKey(apiKey)?.id;
  const signer = deviceId ?? parseQualifiedKeyId(KEY_ID.exec(signatureInput)?.[1] ?? '')?.deviceId;
  return apiKeyId === undefined && signer === undefined ? undefined : { apiKeyId, deviceId: signer };
}

export interface ResolvedSender {
  readonly device: string;
  /** Undefined if the API key is missing or unknown. */
  readonly apiKey: ApiKeyRecord | undefined;
}

/** Looks up each sender's device in the registry, in order; undefined where there is none. */
export async function resolveSenderDevices(
  redis: Redis,
  senders: readonly RejectedSender[],
): Promise<readonly (ResolvedSender | undefined)[]> {
  const records = await redis.hmget(redisKeys.apiKeys, ...senders.map(({ apiKeyId }) => apiKeyId ?? ''));
  const apiKeys = records.map((json) => (json === null ? undefined : parseApiKeyRecord(json)));
  const pipeline = redis.pipeline();
  const devices = senders.map(({ deviceId }, index) => apiKeys[index]?.device ?? deviceId ?? '');
  for (const device of devices) pipeline.hexists(redisKeys.devices, device);
  const known = (await pipeline.exec()) ?? [];
  return devices.map((device, index) => (known[index]?.[1] === 1 ? { device, apiKey: apiKeys[index] } : undefined));
}
