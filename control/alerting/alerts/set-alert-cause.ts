import { isFalseAlarmCause } from '../../../core/alerts/false-alarm.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { spansOtherZones } from './spans-other-zones.ts';
import { findStoredAlert, authorNameOf } from './stored-alert.ts';
import { refuseAlertChange } from './warned-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';

/**
 * Records an alert's cause, even after the alert has ended.
 * @param cause null clears it
 */
export async function setAlertCause(
  stores: Stores,
  actor: Actor,
  alertId: string,
  cause: string | null,
): Promise<Outcome<undefined>> {
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const alert = await findStoredAlert(database, actor, alertId);
  if (alert === undefined) return await refuseAlertChange(database, actor, alertId);
  const isShared = await spansOtherZones(database, actor, alert);
  return await changeWithAudit(database, actor, 'operator', async (client) => {
    const { rows } = await client.query<{ cause: string | null }>('SELECT cause FROM alerts WHERE id = $1 FOR UPDATE', [
      alertId,
    ]);
    const before = rows[0]?.cause ?? null;
    if (before === cause) return successResult({ result: undefined, audit: [] });
    // This withdraws an earthquake from every zone's catalogue, as a cancellation does.
    if (isShared && isFalseAlarmCause(before) !== isFalseAlarmCause(cause)) {
      return errorOutcome(
        'forbidden',
        'this alert also concerns other zones: only an operator who has all of them can decide whether it was a false alarm',
      );
    }
    await client.query(
      `UPDATE alerts SET cause = $2, cause_by = $3, cause_at = CASE WHEN $2::text IS NOT NULL THEN now() END WHERE id = $1`,
      [alertId, cause, cause === null ? null : authorNameOf(actor)],
    );
    const event = {
      action: 'alert.explain',
      subject: `alert:${alertId}`,
      before: { cause: before },
      after: { cause },
    } as const;
    return successResult({ result: undefined, audit: [event] });
  });
}
