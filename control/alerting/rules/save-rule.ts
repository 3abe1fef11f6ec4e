import type { Rule } from '../../../core/detection/rules/rule.ts';
import { accept } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { warnAboutRules } from '../../system/health/save-warnings.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { applyRules } from './apply-rules.ts';
import { checkRuleScope, DEVICES_POINTER } from './check-scope.ts';
import { lintRules } from './lint-rules.ts';

type RuleStores = DatabaseStore & { readonly redis: Redis };

/**
 * Stores a rule as its next version and returns its warnings.
 * @param expectedVersion 0 for a new rule; undefined skips the version check
 */
export async function saveRule(
  stores: RuleStores,
  actor: Actor,
  rule: Rule,
  expectedVersion: number | undefined,
): Promise<Outcome<readonly string[]>> {
  const applied = await applyRules(
    stores,
    actor,
    [rule],
    expectedVersion === undefined ? undefined : new Map([[rule.id, expectedVersion]]),
  );
  if (applied.ok) return accept(applied.value.result.warnings.map(({ warning }) => warning));
  const { errors, ...rejection } = applied.error;
  const located = errors?.map((error) =>
    error.pointer === DEVICES_POINTER ? error : toFieldError(rule, error.detail),
  );
  return { ok: false, error: located === undefined ? rejection : { ...rejection, errors: located } };
}

export interface RuleCheck {
  readonly errors: readonly { readonly pointer: string; readonly detail: string }[];
  readonly warnings: readonly string[];
}

/** Returns the errors and warnings that `saveRule` would, without saving. */
export async function checkRule(stores: RuleStores, actor: Actor, rule: Rule): Promise<RuleCheck> {
  const { errors: misfits = [], warnings: doubts = [] } =
    (await lintRules([rule], stores, actor.zones)).get(rule.id) ?? {};
  const scopeErrors = (await checkRuleScope(stores.database, actor, rule))?.errors ?? [];
  const health = (await warnAboutRules(stores, actor, [rule])).get(rule.id) ?? [];
  return {
    errors: [...scopeErrors, ...misfits.map((detail) => toFieldError(rule, detail))],
    warnings: [...doubts, ...health],
  };
}

/** A mismatch with existing metrics is attributed to a quorum's `triggers`, or otherwise to `unit`. */
const toFieldError = ({ kind }: Rule, detail: string) => ({
  pointer: kind === 'quorum' ? '/triggers' : '/unit',
  detail,
});
