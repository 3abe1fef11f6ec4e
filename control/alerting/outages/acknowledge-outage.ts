import type { OutageResponse } from '../../../contracts/api/outages.ts';
import type { AlertNote } from '../../../contracts/operations/alerts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { acknowledgementOf, type Outage } from '../../../core/health/outage.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditAction } from '../../security/audit/audit-entry.ts';
import type { Stores } from '../../stores.ts';
import { authorNameOf } from '../alerts/stored-alert.ts';
import { findOutage, readOutage } from './list-outages.ts';
import { storeOutage } from './stored-outage.ts';

type Answers = Pick<Outage, 'acknowledgements' | 'withdrawnMs'>;

/** Acknowledges an outage for its devices in the actor's zones, including later ones. An earlier acknowledgement stays. */
export async function acknowledgeOutage(
  stores: Stores,
  actor: Actor,
  id: string,
  { note }: AlertNote,
): Promise<Outcome<OutageResponse>> {
  return await changeAnswers(stores, actor, id, 'outage.acknowledge', (outage) => {
    if (acknowledgementOf(outage) !== undefined) return successResult(undefined);
    const added = { by: authorNameOf(actor), atMs: Date.now(), zones: actor.zones, note };
    return successResult({ acknowledgements: [...outage.acknowledgements, added], withdrawnMs: outage.withdrawnMs });
  });
}

export async function unacknowledgeOutage(stores: Stores, actor: Actor, id: string): Promise<Outcome<OutageResponse>> {
  const name = authorNameOf(actor);
  return await changeAnswers(stores, actor, id, 'outage.release', (outage) => {
    const acknowledgements = outage.acknowledgements.filter(({ by }) => by !== name);
    if (acknowledgements.length < outage.acknowledgements.length)
      return successResult({ acknowledgements, withdrawnMs: Date.now() });
    const other = acknowledgementOf(outage);
    return other ? errorOutcome('forbidden', `${other.by} has acknowledged it, not ${name}`) : successResult(undefined);
  });
}

/** @param decide is given the outage as the actor sees it, and returns undefined if nothing changes */
async function changeAnswers(
  stores: Stores,
  actor: Actor,
  id: string,
  action: AuditAction,
  decide: (outage: Outage) => Outcome<Answers | undefined>,
): Promise<Outcome<OutageResponse>> {
  const known = await findOutage(stores, actor, id);
  const changed = await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    if (!known.ok) return known;
    // Serialises operators, and keeps the notifier from storing a newer state that this would overwrite.
    await client.query('LOCK outages IN SHARE ROW EXCLUSIVE MODE');
    const live = await readOutage(stores, actor, id);
    if (live === undefined || live.found.endedMs !== undefined)
      return errorOutcome('alert-over', `${id} has already ended`);
    const answers = decide(live.visible);
    if (!answers.ok) return answers;
    if (answers.value === undefined) return successResult({ result: null, audit: [] });
    const { acknowledgements } = answers.value;
    await storeOutage(client, live.found);
    await client.query('UPDATE outages SET acknowledgements = $2 WHERE id = $1', [
      id,
      JSON.stringify(acknowledgements),
    ]);
    await stores.redis.hset(redisKeys.outageAcknowledgements, id, JSON.stringify(answers.value));
    const event = { action, subject: `outage:${id}`, before: null, after: { acknowledgements } };
    return successResult({ result: null, audit: [event] });
  });
  return changed.ok ? await findOutage(stores, actor, id) : changed;
}
