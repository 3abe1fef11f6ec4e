import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { AlertLog, type OperatorAction } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Actor } from '../../actor.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import type { Stores } from '../../stores.ts';
import { authorNameOf } from './stored-alert.ts';

export type AlertStores = Pick<Stores, 'redis'> & Partial<Stores>;
export type AlertAnswer = Pick<OperatorAction, 'kind' | 'note' | 'until'>;

/**
 * Records an operator's action that the caller has authorised. Returns undefined if the alert no longer takes it.
 *
 * @param latest the alert's latest transition
 */
export async function answerAlert(
  { redis, database }: AlertStores,
  actor: Actor,
  { alert_id: alertId, rule, subject, settles_us: settlesUs }: Transition,
  answer: AlertAnswer,
): Promise<Transition | undefined> {
  const { via, from, role } = actor;
  const action = {
    ...answer,
    field: `${rule}|${subject}`,
    alertId,
    name: authorNameOf(actor),
    asked: { via, from, role },
  };
  const log = new AlertLog(redis);
  if (settlesUs === undefined || database === undefined) return await log.appendByOperator(action);
  // Between crossings there is no transition, so no worker stores or audits the answer.
  return await inTransaction(database, async (client) => {
    await client.query('SELECT FROM alerts WHERE id = $1 FOR NO KEY UPDATE', [alertId]);
    const answered = await log.answerBetweenCrossings(action);
    if (answered === undefined) return undefined;
    const { recurrence, incident_acknowledged: acknowledged = null } = answered;
    await client.query('UPDATE alerts SET incident_acknowledged = $2 WHERE id = $1', [alertId, acknowledged]);
    const after = { recurrence, rule, about: subject, note: answer.note ?? null };
    const audited = acknowledged === null ? 'alert.release' : 'alert.acknowledge';
    await appendAudit(client, actor, [{ action: audited, subject: `alert:${alertId}`, before: null, after }]);
    return answered;
  });
}
