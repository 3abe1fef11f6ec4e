import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { findStoredAlert, handleOf, noSuchAlert } from './stored-alert.ts';
import { untilAlertsStored } from './until-stored.ts';

/** Says what an alert was, also long after its end. @param cause null for what nobody knows any more */
export async function explainAlert(
  stores: Stores,
  actor: Actor,
  alertId: string,
  cause: string | null,
): Promise<Outcome<undefined>> {
  await untilAlertsStored(stores);
  const { database } = stores;
  if ((await findStoredAlert(database, actor, alertId)) === undefined) return noSuchAlert(alertId);
  return await changeWithAudit(database, actor, 'operator', async (client) => {
    const { rows } = await client.query<{ cause: string | null }>('SELECT cause FROM alerts WHERE id = $1 FOR UPDATE', [
      alertId,
    ]);
    const before = rows[0]?.cause ?? null;
    if (before === cause) return accept({ result: undefined, facts: [] });
    await client.query(
      `UPDATE alerts SET cause = $2, cause_by = $3, cause_at = CASE WHEN $2::text IS NOT NULL THEN now() END WHERE id = $1`,
      [alertId, cause, cause === null ? null : handleOf(actor)],
    );
    const fact = {
      action: 'alert.explain',
      subject: `alert:${alertId}`,
      before: { cause: before },
      after: { cause },
    } as const;
    return accept({ result: undefined, facts: [fact] });
  });
}
