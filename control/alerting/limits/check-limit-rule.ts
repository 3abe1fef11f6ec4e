import { isLimit, type LimitRule } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { isDeepStrictEqual } from 'node:util';
import type { Actor } from '../../actor.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';
import { findEditableRule, type RuleDefinition } from '../rules/stored-rule.ts';
import type { Queryable } from './load-limits.ts';

const refuse = (rule: Rule, pointer: string, detail: string): OperationError =>
  errorOutcome('schema-invalid', `rule ${rule.id}: ${detail}`, [{ pointer, detail }]).error;

/**
 * Checks that the author may edit each rule that a limit newly overrides. Call before the limit is written.
 * @param before its stored definition
 */
export async function checkOverrides(
  database: Queryable,
  actor: Actor,
  rule: Rule,
  before: RuleDefinition | undefined,
): Promise<OperationError | undefined> {
  if (!isLimit(rule)) return undefined;
  const granted = isDeepStrictEqual(before?.['scope'], rule.scope) ? before?.['overrides'] : undefined;
  for (const id of rule.overrides ?? []) {
    if (Array.isArray(granted) && granted.includes(id)) continue;
    const overridden = await findEditableRule(database, actor, id);
    if (overridden.ok) continue;
    return overridden.error.code === 'not-found'
      ? refuse(rule, '/overrides', overridden.error.detail)
      : overridden.error;
  }
  return undefined;
}

/** Checks that a site's limit names a site, and that no target has two limits for a metric. Call after the rules are written. */
export async function checkLimitTargets(
  database: Queryable,
  rules: readonly Rule[],
): Promise<OperationError | undefined> {
  const limits = new Map<string, LimitRule>(rules.filter((rule) => isLimit(rule)).map((rule) => [rule.id, rule]));
  if (limits.size === 0) return undefined;
  const { rows } = await database.query<{ ids: string[]; site: string | null; is_site: boolean | null }>(
    `SELECT ids, scope->'zones'->>0 AS site, z.is_site
     FROM (SELECT stored_definition->'scope' AS scope, array_agg(id ORDER BY id) AS ids
           FROM current_rules WHERE stored_definition ? 'limit_for' GROUP BY 1) targets
     LEFT JOIN zones z ON z.id = scope->'zones'->>0
     WHERE (cardinality(ids) > 1 OR (scope ? 'zones' AND z.is_site IS NOT TRUE))`,
  );
  for (const { ids, site, is_site: isSite } of rows) {
    const rule = ids.flatMap((id) => limits.get(id) ?? []).at(-1);
    if (rule === undefined) continue;
    if (site !== null && isSite !== true) return refuse(rule, '/scope/zones', `there is no site ${site}: add it first`);
    const other = ids.find((id) => id !== rule.id) ?? '';
    return refuse(rule, '/scope', `the rule ${other} is already this limit: change that one, or delete it first`);
  }
  return undefined;
}
