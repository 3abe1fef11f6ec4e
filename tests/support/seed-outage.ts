import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { storeOutage } from '../../control/alerting/outages/stored-outage.ts';
import type { Stores } from '../../control/stores.ts';
import type { FoundOutage } from '../../core/health/outage.ts';
import { inTransaction } from '../../platform/postgres/transaction.ts';
import { seededUuid } from './seeded.ts';

/** Stores an active outage of one device, as the notifier does, and returns its id. */
export async function seedOutage({ database, redis }: Stores, device: string, zone: string): Promise<string> {
  const beganMs = Date.now();
  const member = { device, name: device, zones: [zone], silentSinceMs: beganMs, allowedMs: 60_000 };
  const outage: FoundOutage = { id: seededUuid(), cause: 'network', subject: null, beganMs, members: [member] };
  await redis.hset(redisKeys.outages, outage.id, JSON.stringify(outage));
  await inTransaction(database, (client) => storeOutage(client, outage));
  return outage.id;
}
