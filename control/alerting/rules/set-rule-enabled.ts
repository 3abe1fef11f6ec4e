import type { PoolClient } from 'pg';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWrite } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findRuleForUpdate } from './stored-rule.ts';
import { ruleAuditEvent } from './write-rules.ts';

export interface RuleEnabledChange {
  readonly enabled: boolean;
  /** Version for optimistic locking; undefined skips the check. */
  readonly expectedVersion?: number | undefined;
}

/** Enables or disables a rule as a new version, without validating its definition. */
export async function setRuleEnabled(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  { enabled, expectedVersion }: RuleEnabledChange,
): Promise<Outcome<RegistryWrite<object>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const rule = await findRuleForUpdate(client, actor, id, expectedVersion);
    if (!rule.ok) return rule;
    if (rule.value.enabled === enabled) return accept({ result: {}, audit: [] });
    const next = { ...rule.value, version: rule.value.version + 1, enabled };
    await writeNext(client, next, registryVersion);
    const audit: readonly AuditEvent[] = [ruleAuditEvent(rule.value, next)];
    return accept({ result: {}, audit });
  });
}

async function writeNext(
  client: PoolClient,
  { id, version, enabled }: { readonly id: string; readonly version: number; readonly enabled: boolean },
  registryVersion: string,
): Promise<void> {
  await client.query(
    `INSERT INTO rules (id, version, kind, definition, extensions, enabled, registry_version)
     SELECT id, $2, kind, definition, extensions, $4, $3 FROM rules WHERE id = $1 AND version = $2 - 1`,
    [id, version, registryVersion, enabled],
  );
}
