import { randomBytes, scryptSync } from 'node:crypto';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const GROUP_BYTES = 16;

/**
 * Returns the installation's own group of the shared subscription, and creates it on first use. It is a secret, because
 * Mosquitto lets any login join a group, and then gives it a share of the messages.
 *
 * The group must not change, or the broker's sessions would stay in the old one too, and get each message twice. Keeping
 * it in Redis covers a new broker password, and deriving it from that password covers the loss of Redis's data.
 */
export async function loadSubscriptionGroup(redis: Redis, brokerUrl: string): Promise<string> {
  const stored = await redis.get(redisKeys.mqttGroup);
  if (stored !== null) return stored;
  const { password } = new URL(brokerUrl);
  const bytes = password === '' ? randomBytes(GROUP_BYTES) : scryptSync(password, 'MQTT group', GROUP_BYTES);
  const created = bytes.toString('hex');
  // Another ingest process may be starting too.
  return (await redis.set(redisKeys.mqttGroup, created, 'NX', 'GET')) ?? created;
}
