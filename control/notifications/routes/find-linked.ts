import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { outageOfAlertSql } from '../../alerting/outages/stored-outage.ts';
import type { Stores } from '../../stores.ts';
import type { LinkTarget } from './link-target.ts';

const HISTORY_TIMEOUT_MS = 3000;
const POLL_INTERVAL_MS = 100;

/**
 * Returns the alerts and outages that a link names. The outage stands for an alert that it groups, whose own
 * acknowledgement would silence a device that never comes back.
 */
export async function findLinkedTargets(
  { database, redis }: Stores,
  target: LinkTarget,
  routeId: string,
): Promise<readonly LinkTarget[]> {
  if (target.kind !== 'summary') return [target];
  // A message can arrive before the notifier has moved all its deliveries from Redis to PostgreSQL.
  const deadlineMs = performance.now() + stretchable(HISTORY_TIMEOUT_MS);
  for (;;) {
    const isFlushed = (await redis.xlen(redisKeys.notifyHistory)) === 0;
    const { rows } = await database.query<LinkTarget>(
      `SELECT DISTINCT CASE WHEN outage IS NULL THEN 'alert' ELSE 'outage' END AS kind, coalesce(outage, alert_id) AS id
       FROM (SELECT d.alert_id, ${outageOfAlertSql()} AS outage FROM deliveries d LEFT JOIN alerts a ON a.id = d.alert_id
             WHERE d.route_id = $1 AND d.told_as = $2) told`,
      [routeId, target.id],
    );
    if ((isFlushed && rows.length > 0) || performance.now() > deadlineMs) return rows;
    await delay(POLL_INTERVAL_MS);
  }
}
