import { z } from 'zod';
import type { MuteRequest } from '../../../contracts/operations/rules.ts';
import { muteWindowSchema, type MuteWindow } from '../../../core/detection/rules/active-hours.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { mutesWithout } from '../../../core/detection/rules/without-device.ts';
import { successResult } from '../../../core/result.ts';
import { keepingUnknownFields } from '../../../core/unknown-fields.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { mutedUntilField } from './muted-until.ts';
import { findEditableRule, ruleVisibleSql } from './stored-rule.ts';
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
  return await changeMutes(stores, actor, { id, devices }, (mutes) => ({
    mutes: [...mutes.filter((each) => Date.parse(each.until) > now), mute],
    until,
  }));
}

/** @param device ends only the mutes that name it; one for all devices stays */
export async function unmuteRule(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  device?: string,
): Promise<Outcome<RegistryWriteResult<MutedRule>>> {
  return await changeMutes(stores, actor, { id, devices: device === undefined ? undefined : [device] }, (before) => {
    const mutes = device === undefined ? [] : mutesWithout(before, device);
    return { mutes, until: mutedUntilField(mutes, device).muted_until ?? null };
  });
}

/** Replaces a rule's mutes without linting its other fields. */
async function changeMutes(
  stores: DatabaseStore,
  actor: Actor,
  { id, devices }: { readonly id: string; readonly devices: readonly string[] | undefined },
  change: (mutes: readonly MuteWindow[]) => { readonly mutes: readonly MuteWindow[]; readonly until: string | null },
): Promise<Outcome<RegistryWriteResult<MutedRule>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const { rows: unknown } = await client.query<{ id: string }>(
      `SELECT DISTINCT id FROM unnest($1::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM devices d WHERE d.id = given.id AND ${deviceVisibleSql('$2')})`,
      [devices ?? [], actor.zones],
    );
    const { rowCount: limits } = await client.query(
      `SELECT FROM current_rules r WHERE id = $1 AND stored_definition ? 'limit_for' AND ${ruleVisibleSql('$2')}`,
      [id, actor.zones],
    );
    // Operators can exempt their own devices from an inherited limit, so they may also mute it for them.
    const author = limits === 1 && devices !== undefined && unknown.length === 0 ? { ...actor, zones: null } : actor;
    const rule = await findEditableRule(client, author, id);
    if (!rule.ok) return rule;
    const { definition, version, enabled } = rule.value;
    const before = z.array(keepingUnknownFields(muteWindowSchema)).safeParse(definition['mutes'] ?? []).data ?? [];
    const { mutes, until } = change(before);
    const result = {
      rule: id,
      devices: devices ?? null,
      muted_until: until,
      unknown_devices: unknown.map((row) => row.id),
    };
    const changed = keepingUnknownFields(ruleSchema).safeParse({ ...definition, version, enabled, mutes });
    if (!changed.success) {
      return errorOutcome('schema-invalid', `the rule ${id} would become invalid: ${z.prettifyError(changed.error)}`);
    }
    const audit = await insertRuleVersions(client, author, [changed.data], registryVersion);
    return audit.ok ? successResult({ result, audit: audit.value }) : audit;
  });
}
