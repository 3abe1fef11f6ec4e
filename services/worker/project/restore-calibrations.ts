import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRecord } from '../../../contracts/redis/registry.ts';
import { touchDevices } from '../../../control/fleet/devices/write-devices.ts';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/**
 * Release 0.3.0 leaves calibrations out of the device records that it projects, as after a rollback. This marks such
 * devices as changed, so that they are projected again and every cache reloads them.
 *
 * Remove in 0.8.0, with a migration that marks calibrated devices as changed: a direct upgrade needs this repair once.
 */
export async function restoreCalibrations(database: Pool, redis: Redis): Promise<void> {
  const { rows } = await database.query<{ id: string }>('SELECT DISTINCT device_id AS id FROM calibrations');
  const ids = rows.map(({ id }) => id);
  const records = ids.length === 0 ? [] : await redis.hmget(redisKeys.devices, ...ids);
  const lacking = ids.filter((_, index) => {
    const record = records[index];
    return typeof record === 'string' && parseDeviceRecord(record).calibrations === undefined;
  });
  if (lacking.length === 0) return;
  await inTransaction(
    database,
    async (client) => await touchDevices(client, lacking, await bumpRegistryVersion(client)),
  );
}
