import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { filterActiveRecords, loadAlertRecords } from '../../../control/alerting/alerts/alert-records.ts';
import { IS_SIMULATED_ALERT_SQL } from '../../../control/system/demo/demo-manifest.ts';
import { deleteAlertBatchSql } from '../../../control/system/retention/delete-alerts.ts';
import type { Stores } from '../../../control/stores.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../core/demo/demo-rules.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { Pacer } from '../evidence/pacer.ts';

/** A receiver that got the start of an alert needs its end, which the notifier can send only while the alert exists. */
const END_WAS_SENT = `
  a.updated_at < $1::timestamptz - interval '3 seconds' AND (a.updated_at < $1::timestamptz - interval '1 minute' OR NOT EXISTS (
    SELECT FROM deliveries d WHERE d.alert_id = a.id AND d.state = 'waiting' AND d.kind IN ('cleared', 'cancelled')))`;

const IS_UNANNOTATED = 'a.cause IS NULL AND NOT EXISTS (SELECT FROM alert_comments c WHERE c.alert_id = a.id)';

/**
 * Deletes simulated alerts raised after `from` and ended before `to`, unless a user has annotated them.
 * @param condition SQL condition on `alerts a`
 */
export async function trimDemoAlerts(
  stores: Stores,
  condition: string,
  from: Date,
  to: Date,
  signal: AbortSignal,
): Promise<void> {
  const isExpired = `a.raised_at >= $1 AND a.updated_at < $2 AND ${IS_UNANNOTATED}
    AND NOT EXISTS (SELECT FROM deliveries d WHERE d.alert_id = a.id AND d.state = 'waiting' AND d.kind IN ('cleared', 'cancelled'))`;
  await deleteEnded(stores, `${condition} AND ${isExpired} AND ${IS_SIMULATED_ALERT_SQL}`, [from, to], signal);
}

/** Cancels the demo's earthquakes, and deletes those that no user has annotated. Returns whether there were any. */
export async function removeDemoEarthquakes(stores: Stores, now: Date, signal: AbortSignal): Promise<boolean> {
  const condition = `a.rule_id = '${DEMO_EARTHQUAKE_RULE}' AND (a.state = 'active' OR ${IS_UNANNOTATED}) AND ${IS_SIMULATED_ALERT_SQL}`;
  const { rowCount } = await stores.database.query(`SELECT FROM alerts a WHERE ${condition} LIMIT 1`);
  if (rowCount === 0) return false;
  await removeAlerts(stores, { condition, note: 'The demo no longer simulates earthquakes.' }, now, signal);
  return true;
}

export interface AlertSelection {
  /** SQL condition on `alerts a`. */
  readonly condition: string;
  /** Tells the receivers of an active alert why it was cancelled. */
  readonly note: string;
}

const CANCELLATION = { kind: 'cancelled', name: 'telltale', endReason: 'unwatched' } as const;

/** Cancels the active alerts of a selection and deletes the ended ones. Returns whether none is left. */
export async function removeAlerts(
  stores: Stores,
  { condition, note }: AlertSelection,
  now: Date,
  signal: AbortSignal,
): Promise<boolean> {
  const { database, redis } = stores;
  await deleteEnded(stores, `${END_WAS_SENT} AND ${condition}`, [now], signal);
  // Without `evidence`, no more waveforms are copied for an alert that is about to be deleted.
  const { rows: left } = await database.query<{ id: string; state: string }>(
    `UPDATE alerts a SET evidence = NULL WHERE ${condition} RETURNING id, state`,
  );
  const records = await loadAlertRecords(redis, { zones: null });
  const log = new AlertLog(redis);
  for (const [field, { transition }] of filterActiveRecords(records)) {
    const alertId = transition.alert_id;
    if (!left.some(({ id }) => id === alertId)) continue;
    await log.appendByOperator({ field, alertId, ...CANCELLATION, note });
  }
  // An alert that Redis has lost would never end.
  await database.query(
    `UPDATE alerts SET state = 'cancelled', end_reason = 'lost' WHERE state = 'active' AND id = ANY($1) AND id::text <> ALL($2)`,
    [left.map(({ id }) => id), [...records.values()].map(({ transition }) => transition.alert_id)],
  );
  return left.length === 0;
}

async function deleteEnded(
  { database, redis }: Stores,
  condition: string,
  values: Date[],
  signal: AbortSignal,
): Promise<void> {
  const statement = deleteAlertBatchSql(condition);
  const pacer = new Pacer();
  while (!signal.aborted) {
    const { rows } = await pacer.run(() => database.query<{ id: string }>(statement, values));
    if (rows.length === 0) return;
    // Also delete the Redis records, from which the feed lists ended alerts.
    for (const [field, { transition }] of await loadAlertRecords(redis, { zones: null })) {
      if (rows.some(({ id }) => id === transition.alert_id)) await redis.hdel(redisKeys.alertRecords, field);
    }
  }
}
