import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { parseMaintenanceRecord } from '../../contracts/redis/registry.ts';
import type { MaintenanceByDevice } from '../../core/detection/rules/maintenance.ts';
import type { Redis } from './open-redis.ts';

/** Reads the projected maintenance periods. Each has its end time, so it ends without PostgreSQL. */
export async function readMaintenance(redis: Redis): Promise<MaintenanceByDevice> {
  return new Map(
    Object.entries(await redis.hgetall(redisKeys.maintenance))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([device, json]) => {
        const { from_ms: fromMs, until_ms: untilMs } = parseMaintenanceRecord(json);
        return [device, { fromUs: fromMs * 1000, untilUs: untilMs * 1000 }];
      }),
  );
}
