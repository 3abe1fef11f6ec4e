import type { PoolClient } from 'pg';
import { z } from 'zod';
import type { MuteRequest } from '../../../contracts/operations/rules.ts';
import { muteWindowSchema, type MuteWindow } from '../../../core/detection/rules/active-hours.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { keepingUnknownFields } from '../../../core/unknown-fields.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findEditableRule } from './stored-rule.ts';
import { insertRuleVersions } from './write-rules.ts';

export interface MutedRule {
  readonly rule: string;
  /** The muted devices; null for all devices. */
  readonly devices: readonly string[] | null;
  /** Null if the rule is not muted. */
  readonly muted_until: string | null;
  readonly unknown_devices: readonly string[];
}

/** Adds a mute to a rule as a new version, and drops its expired mutes. */
export async function muteRule(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  { for_s: forS, devices }: MuteRequest,
): Promise<Outcome<RegistryWriteResult<MutedRule>>> {
  const now = Date.now();
  const until = new Date(now + forS * 1000).toISOString();
  const mute: MuteWindow = { from: new Date(now).toISOString(), until, ...(devices !== undefined && { devices }) };
  return await changeMutes(stores, actor, id, async (client, mutes) => {
    const { rows } = await client.query<{ id: string }>(
      `SELECT DISTINCT id FROM unnest($1::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM devices d WHERE d.id = given.id AND ${deviceVisibleSql('$2')})`,
      [devices ?? [], actor.zones],
    );
    return {
      mutes: [...mutes.filter((each) => Date.parse(each.until) > now), mute],
      result: { rule: id, devices: devices ?? null, muted_until: until, unknown_devices: rows.map((row) => row.id) },
    };
  });
}

export async function unmuteRule(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWriteResult<MutedRule>>> {
  const result = { rule: id, devices: null, muted_until: null, unknown_devices: [] };
  return await changeMutes(stores, actor, id, () => Promise.resolve({ mutes: [], result }));
}

/** Replaces a rule's mutes without linting its other fields. */
async function changeMutes(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  change: (
    client: PoolClient,
    mutes: readonly MuteWindow[],
  ) => Promise<{ readonly mutes: readonly MuteWindow[]; readonly result: MutedRule }>,
): Promise<Outcome<RegistryWriteResult<MutedRule>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const rule = await findEditableRule(client, actor, id);
    if (!rule.ok) return rule;
    const { definition, version, enabled } = rule.value;
    const before = z.array(keepingUnknownFields(muteWindowSchema)).safeParse(definition['mutes'] ?? []).data ?? [];
    const { mutes, result } = await change(client, before);
    const changed = keepingUnknownFields(ruleSchema).safeParse({ ...definition, version, enabled, mutes });
    if (!changed.success) {
      return errorOutcome('schema-invalid', `the rule ${id} would become invalid: ${z.prettifyError(changed.error)}`);
    }
    const audit = await insertRuleVersions(client, actor, [changed.data], registryVersion);
    return audit.ok ? successResult({ result, audit: audit.value }) : audit;
  });
}
