import { withRedis } from '../../cli/stores/with-stores.ts';
import { publishPageSettings } from '../../control/residents/settings.ts';
import type { PublicPageMode } from '../../core/residents/audience.ts';
import { withStartPool } from '../database/with-start-pool.ts';
import type { StackConnections } from '../settings/environment.ts';

/** Publishes the mode now, because the API may not have noticed yet that the demo was installed. */
export async function applyPublicPageMode({ databaseUrl, redisUrl }: StackConnections): Promise<PublicPageMode> {
  return await withStartPool(databaseUrl, async (database) => {
    return (await withRedis(redisUrl, (redis) => publishPageSettings({ database, redis }))).mode;
  });
}
