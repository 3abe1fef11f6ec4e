import type { Stores } from '../../../control/stores.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';

export async function withGatewayStores<T>(use: (stores: Stores) => Promise<T>): Promise<T> {
  return await withDatabaseAndOptionalRedis(async ({ database, redis }) => {
    if (redis === undefined) throw new UsageFailure('what gateways report is in Redis: set REDIS_URL');
    return await use({ database, redis });
  });
}
