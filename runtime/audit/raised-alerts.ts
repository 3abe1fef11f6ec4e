import { parseTransition, TRANSITION_FIELD } from '../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { withRedis } from '../../cli/stores/with-stores.ts';

/** Returns the cursor of the newest alert transition, as a starting point for `countRaisedAlerts`. */
export async function readLatestAlertCursor(redisUrl: string): Promise<string> {
  const newest = await withRedis(redisUrl, (redis) => redis.xrevrange(redisKeys.alerts, '+', '-', 'COUNT', 1));
  return newest[0]?.[0] ?? '0-0';
}

export async function countRaisedAlerts(redisUrl: string, afterCursor: string): Promise<number> {
  const entries = await withRedis(redisUrl, (redis) => redis.xrange(redisKeys.alerts, `(${afterCursor}`, '+'));
  return entries.filter(([, fields]) => {
    const json = fields[fields.indexOf(TRANSITION_FIELD) + 1];
    return json !== undefined && parseTransition(json)?.kind === 'raised';
  }).length;
}
