import { isDeepStrictEqual } from 'node:util';
import { isNumericLimit } from '../../../core/health/limit-fit.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { findRuleWarnings, toRuleWarnings } from '../../system/health/save-warnings.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { fitToHistory } from '../limits/fit-to-history.ts';
import { loadActiveRules } from './active-rules.ts';
import { checkRuleScope } from './check-scope.ts';
import { lintRules } from './lint-rules.ts';
import { trackWatchedValues } from './unwatched-values.ts';
import { insertRuleVersions, type ExpectedRuleVersions } from './write-rules.ts';
import { checkRulesKnownEverywhere } from './check-new-fields.ts';

/** Each check reads a week of history, so health checks the rest of a larger file. */
const MAX_CHECKED_LIMITS = 20;

export interface AppliedRules {
  readonly applied: readonly string[];
  /** References that match nothing yet, and reasons why a rule cannot fire or would notify nobody. */
  readonly warnings: readonly { readonly rule: string; readonly warning: string }[];
}

/**
 * Atomically stores each rule as its next version, skipping unchanged rules.
 * @param stores without Redis there are no warnings from health
 * @param expectedVersions the change is rejected if a stored version differs
 */
export async function applyRules(
  stores: DatabaseStore & { readonly redis?: Redis | undefined },
  actor: Actor,
  rules: readonly Rule[],
  expectedVersions?: ExpectedRuleVersions,
): Promise<Outcome<RegistryWriteResult<AppliedRules>>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const unfinished = await checkRulesKnownEverywhere(stores.redis, rules);
  if (unfinished !== undefined) return { ok: false, error: unfinished };
  const found = [...(await lintRules(rules, stores, actor.zones))];
  const misfits = found.flatMap(([id, each]) => each.errors.map((misfit) => ({ pointer: `/${id}`, detail: misfit })));
  if (misfits.length > 0) {
    return errorOutcome(
      'schema-invalid',
      misfits.map(({ pointer, detail }) => `${pointer.slice(1)}: ${detail}`).join('; '),
      misfits,
    );
  }
  const health = await findRuleWarnings(stores, actor, rules);
  const warnings = found.flatMap(([rule, { warnings: doubts }]) =>
    [...doubts, ...(health.get(rule) ?? [])].map((warning) => ({ rule, warning })),
  );
  const rescoped = await findRescopedRule(stores, rules);
  const findLosses = rescoped && (await trackWatchedValues(stores.database, actor, {}));
  const applied = await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    for (const rule of rules) {
      const error = await checkRuleScope(client, actor, rule);
      if (error !== undefined) return { ok: false, error };
    }
    const audit = await insertRuleVersions(client, actor, rules, version, expectedVersions);
    return audit.ok ? successResult({ result: undefined, audit: audit.value }) : audit;
  });
  if (!applied.ok) return applied;
  for (const limit of rules.filter(isNumericLimit).slice(0, MAX_CHECKED_LIMITS)) {
    // A rule's recovery threshold stays as it is written.
    const { findings } = await fitToHistory(stores.database, { ...limit, fixed_margin: true }, undefined);
    warnings.push(...toRuleWarnings(limit, findings).map((warning) => ({ rule: limit.id, warning })));
  }
  if (rescoped && findLosses) for (const warning of await findLosses()) warnings.push({ rule: rescoped.id, warning });
  return successResult({ ...applied.value, result: { applied: rules.map(({ id }) => id), warnings } });
}

/** The first of the rules that changes the scope of an enabled one, and so may leave values unwatched. */
async function findRescopedRule({ database }: DatabaseStore, rules: readonly Rule[]): Promise<Rule | undefined> {
  const scopeOf = (rule: Rule) => (rule.kind === 'quorum' ? null : rule.scope);
  const scopes = new Map((await loadActiveRules(database)).map((rule) => [rule.id, scopeOf(rule)]));
  return rules.find((rule) => scopes.has(rule.id) && !isDeepStrictEqual(scopes.get(rule.id), scopeOf(rule)));
}
