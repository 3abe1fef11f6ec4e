import { setTimeout as delay } from 'node:timers/promises';
import type { PoolClient } from 'pg';
import { isLimit } from '../../../core/detection/rules/exceptions.ts';
import { successResult } from '../../../core/result.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SYSTEM_ACTOR, type Actor } from '../../actor.ts';
import { filterActiveRecords, loadAlertRecords } from '../alerts/alert-records.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import { waitForProjection } from '../../projection.ts';
import type { AuditedFields, AuditEvent } from '../../security/audit/audit-entry.ts';
import { parseRuleRows, SELECT_RULES_SQL } from '../limits/load-limits.ts';
import type { Stores } from '../../stores.ts';
import { findEditableRule } from './stored-rule.ts';
import { setRuleEnabled } from './save-rule.ts';
import { insertRuleVersions, ruleAuditSubject } from './write-rules.ts';
import type { Warned } from './unwatched-values.ts';

export interface DeletedRule extends Warned {
  readonly rule: string;
  readonly cancelled: number;
}

/** After this timeout no worker is assumed to be running, so no new alerts can be raised either. */
const PROJECTION_TIMEOUT_MS = 5000;
/**
 * Time for workers to cancel a disabled rule's alerts. The remainder, such as those of deleted devices, is cancelled
 * here.
 */
const CANCEL_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 100;

/**
 * Deletes all versions of a rule; its alerts stay in the history. First disables the rule and cancels its active
 * alerts, which nothing could resolve afterwards.
 * @param expectedVersion undefined skips the version check
 */
export async function deleteRule(
  stores: Stores,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<DeletedRule>>> {
  const before = await countActiveAlertsOfRule(stores.redis, id);
  const disabled = await setRuleEnabled(stores, actor, id, { enabled: false, expectedVersion });
  if (!disabled.ok) return disabled;
  await cancelActiveAlerts(stores.redis, id, disabled.value.registryVersion);
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const rule = await findEditableRule(client, actor, id);
    if (!rule.ok) return rule;
    const { version, definition } = rule.value;
    const audit = await writeRuleDeletion(client, id, { version, ...definition }, registryVersion);
    return successResult({ result: { rule: id, cancelled: before, ...disabled.value.result }, audit });
  });
}

/**
 * Deletes a rule that has no active alert, within the caller's registry transaction.
 * @param before its last version and definition
 */
export async function writeRuleDeletion(
  client: PoolClient,
  id: string,
  before: AuditedFields,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  await client.query('DELETE FROM rules WHERE id = $1', [id]);
  return [
    { action: 'rule.delete', subject: ruleAuditSubject(id), before, after: null },
    ...(await removeOverrides(client, id, registryVersion)),
  ];
}

/** Otherwise a later rule with the same id would not watch those devices. */
async function removeOverrides(
  client: PoolClient,
  id: string,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  const { rows } = await client.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE r.stored_definition->'overrides' ? $1`,
    [id],
  );
  const limits = parseRuleRows(rows)
    .filter((rule) => isLimit(rule))
    .map((limit) => ({ ...limit, overrides: limit.overrides?.filter((each) => each !== id) }));
  const written = await insertRuleVersions(client, SYSTEM_ACTOR, limits, registryVersion);
  if (!written.ok) throw new Error(written.error.detail);
  return written.value;
}

export async function countActiveAlertsOfRule(redis: Redis, id: string): Promise<number> {
  return (await findActiveAlerts(redis, id)).length;
}

async function cancelActiveAlerts(redis: Redis, id: string, registryVersion: string): Promise<void> {
  const hasWorker = await waitForProjection(redis, registryVersion, PROJECTION_TIMEOUT_MS);
  const deadlineMs = Date.now() + (hasWorker ? CANCEL_TIMEOUT_MS : 0);
  let remaining = await findActiveAlerts(redis, id);
  while (remaining.length > 0 && Date.now() < deadlineMs) {
    await delay(POLL_INTERVAL_MS);
    remaining = await findActiveAlerts(redis, id);
  }
  const log = new AlertLog(redis);
  const cancelled = {
    kind: 'cancelled',
    name: 'telltale',
    endReason: 'unwatched',
    note: 'Its rule was deleted.',
  } as const;
  for (const { field, alertId } of remaining) await log.appendByOperator({ field, alertId, ...cancelled });
}

async function findActiveAlerts(
  redis: Redis,
  id: string,
): Promise<readonly { readonly field: string; readonly alertId: string }[]> {
  const raised = filterActiveRecords(await loadAlertRecords(redis, { zones: null }));
  return raised
    .filter(([, { transition }]) => transition.rule === id)
    .map(([field, { transition }]) => ({ field, alertId: transition.alert_id }));
}
