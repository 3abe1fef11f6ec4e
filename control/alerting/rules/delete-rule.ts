import { setTimeout as delay } from 'node:timers/promises';
import { accept } from '../../../core/result.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { activeAmong, loadAlertRecords } from '../alerts/alert-records.ts';
import { changeRegistry, type RegistryWrite } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import { waitForProjection } from '../../projection.ts';
import type { Stores } from '../../stores.ts';
import { findRule } from './stored-rule.ts';
import { switchRule } from './switch-rule.ts';
import { subjectOfRule } from './write-rules.ts';

export interface DeletedRule {
  readonly rule: string;
  /** How many alerts were cancelled with it. */
  readonly cancelled: number;
}

/** Without a worker nobody waits any longer: nothing is raised then either. */
const PROJECTED_WITHIN_MS = 5000;
/** Workers cancel what a rule has raised that is switched off; of devices that are gone nobody does. */
const CANCELLED_WITHIN_MS = 5000;
const LOOK_EVERY_MS = 100;

/**
 * Deletes all versions of a rule; alerts that it has raised stay in the history. First it is switched off and what it has raised is
 * cancelled, so that no alert is left behind that nothing can clear.
 *
 * @param seen the version that the actor has seen; undefined: whatever it is
 */
export async function deleteRule(
  stores: Stores,
  actor: Actor,
  id: string,
  seen?: number,
): Promise<Outcome<RegistryWrite<DeletedRule>>> {
  const before = await countRaised(stores.redis, id);
  const switchedOff = await switchRule(stores, actor, id, { enabled: false, seen });
  if (!switchedOff.ok) return switchedOff;
  await cancelRaised(stores.redis, id, switchedOff.value.registryVersion);
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client) => {
    const rule = await findRule(client, actor, id);
    if (!rule.ok) return rule;
    await client.query('DELETE FROM rules WHERE id = $1', [id]);
    const { version, definition } = rule.value;
    return accept({
      result: { rule: id, cancelled: before },
      facts: [{ action: 'rule.delete', subject: subjectOfRule(id), before: { version, ...definition }, after: null }],
    });
  });
}

/** How many alerts of a rule are active, wherever. */
export async function countRaised(redis: Redis, id: string): Promise<number> {
  return (await findRaised(redis, id)).length;
}

async function cancelRaised(redis: Redis, id: string, registryVersion: string): Promise<void> {
  const hasWorker = await waitForProjection(redis, registryVersion, PROJECTED_WITHIN_MS);
  const deadlineMs = Date.now() + (hasWorker ? CANCELLED_WITHIN_MS : 0);
  let left = await findRaised(redis, id);
  while (left.length > 0 && Date.now() < deadlineMs) {
    await delay(LOOK_EVERY_MS);
    left = await findRaised(redis, id);
  }
  const log = new AlertLog(redis);
  const cancelled = { kind: 'cancelled', name: 'telltale', note: 'Its rule was deleted.' } as const;
  for (const { field, alertId } of left) await log.appendByOperator({ field, alertId, ...cancelled });
}

async function findRaised(
  redis: Redis,
  id: string,
): Promise<readonly { readonly field: string; readonly alertId: string }[]> {
  const raised = activeAmong(await loadAlertRecords(redis, { zones: null }));
  return raised
    .filter(([, { transition }]) => transition.rule === id)
    .map(([field, { transition }]) => ({ field, alertId: transition.alert_id }));
}
