import type { PoolClient } from 'pg';
import { RULE_EXTENSION_FIELDS, splitRuleExtensions } from '../../../contracts/redis/rule-extensions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { Outcome } from '../../outcome.ts';
import { checkLimitTargets, checkOverrides } from '../limits/check-limit-rule.ts';
import { checkRuleWithinZones, checkRuleVersion, type RuleDefinition, type StoredRule } from './stored-rule.ts';
import { ruleWithExtensionsSql } from './rule-extensions.ts';

/** Expected version of each rule by id, for optimistic locking; 0 for a new rule. */
export type ExpectedRuleVersions = ReadonlyMap<string, number>;

interface WrittenRule {
  readonly id: string;
  readonly version: number;
  readonly enabled: boolean;
  readonly definition: RuleDefinition;
}

/** Inserts each rule as its next version, unless it equals the latest one. */
export async function insertRuleVersions(
  client: PoolClient,
  actor: Actor,
  rules: readonly Rule[],
  registryVersion: string,
  expectedVersions?: ExpectedRuleVersions,
): Promise<Outcome<readonly AuditEvent[]>> {
  const before = await loadNewest(
    client,
    rules.map(({ id }) => id),
  );
  for (const rule of rules) {
    const known = before.get(rule.id);
    const error =
      checkRuleVersion(rule.id, known?.version ?? 0, expectedVersions?.get(rule.id)) ??
      (known && (await checkRuleWithinZones(client, actor, rule.id, known.definition))) ??
      (await checkRuleWithinZones(client, actor, rule.id, rule)) ??
      (await checkOverrides(client, actor, rule, known?.definition));
    if (error !== undefined) return { ok: false, error };
  }
  const given = rules.map(({ version: _given, enabled, ...fields }) => {
    return { id: fields.id, kind: fields.kind, enabled, ...splitRuleExtensions(fields) };
  });
  // Extensions of a later release survive an edit, so that they apply again after the next upgrade.
  const { rows: written } = await client.query<WrittenRule>(
    `INSERT INTO rules (id, version, kind, definition, extensions, enabled, registry_version)
     SELECT g.id, coalesce(n.version, 0) + 1, g.kind, g.definition, merged.extensions, g.enabled, $2
     FROM json_to_recordset($1) AS g (id text, kind text, enabled boolean, definition jsonb, extensions jsonb)
     LEFT JOIN current_rules n ON n.id = g.id
     CROSS JOIN LATERAL (
       SELECT CASE WHEN n.kind = g.kind THEN n.extensions - $3::text[] ELSE '{}' END || g.extensions AS extensions) merged
     WHERE n.id IS NULL OR n.definition <> g.definition || g.extensions OR n.enabled <> g.enabled
     RETURNING id, version, enabled, ${ruleWithExtensionsSql('definition', 'extensions')} AS definition`,
    [JSON.stringify(given), registryVersion, RULE_EXTENSION_FIELDS],
  );
  const error = await checkLimitTargets(client, rules);
  if (error !== undefined) return { ok: false, error };
  return successResult(written.map((rule) => ruleAuditEvent(before.get(rule.id), rule)));
}

async function loadNewest(client: PoolClient, ids: readonly string[]): Promise<ReadonlyMap<string, StoredRule>> {
  const { rows } = await client.query<StoredRule>(
    'SELECT id, version, kind, enabled, definition FROM current_rules WHERE id = ANY($1)',
    [ids],
  );
  return new Map(rows.map((row) => [row.id, row]));
}

export const ruleAuditSubject = (id: string): string => `rule:${id}`;

export function ruleAuditEvent(before: StoredRule | undefined, { id, ...rule }: WrittenRule): AuditEvent {
  const after = { version: rule.version, enabled: rule.enabled, ...rule.definition };
  if (before === undefined) return { action: 'rule.add', subject: ruleAuditSubject(id), before: null, after };
  const previous = { version: before.version, enabled: before.enabled, ...before.definition };
  // A field that the edit has removed is a change too.
  const unset = Object.fromEntries(Object.keys(previous).map((name) => [name, undefined]));
  const compared = diffFields<object>(previous, { ...unset, ...after });
  return { action: 'rule.change', subject: ruleAuditSubject(id), before: null, after: null, ...compared };
}
