import type { Rule } from '../../../core/detection/rules/rule.ts';
import { accept } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { warnAboutRules } from '../../system/health/save-warnings.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { applyRules } from './apply-rules.ts';
import { checkScope, DEVICES_POINTER } from './check-scope.ts';
import { lookAtRules } from './look-at-rules.ts';

type RuleStores = DatabaseStore & { readonly redis: Redis };

/**
 * One rule as its next version; answers what it looks for and nobody has yet.
 *
 * @param seen the version that the actor has changed, 0 for a rule that is new; undefined: whatever it is
 */
export async function saveRule(
  stores: RuleStores,
  actor: Actor,
  rule: Rule,
  seen: number | undefined,
): Promise<Outcome<readonly string[]>> {
  const applied = await applyRules(stores, actor, [rule], seen === undefined ? undefined : new Map([[rule.id, seen]]));
  if (applied.ok) return accept(applied.value.result.warnings.map(({ warning }) => warning));
  const { errors, ...refusal } = applied.error;
  const located = errors?.map((error) => (error.pointer === DEVICES_POINTER ? error : ofMisfit(rule, error.detail)));
  return { ok: false, error: located === undefined ? refusal : { ...refusal, errors: located } };
}

export interface RuleCheck {
  readonly errors: readonly { readonly pointer: string; readonly detail: string }[];
  readonly warnings: readonly string[];
}

/** What `saveRule` would say of it, without saving it. */
export async function checkRule(stores: RuleStores, actor: Actor, rule: Rule): Promise<RuleCheck> {
  const { misfits = [], doubts = [] } = (await lookAtRules([rule], stores, actor.zones)).get(rule.id) ?? {};
  const scopeErrors = (await checkScope(stores.database, actor, rule))?.errors ?? [];
  const health = (await warnAboutRules(stores, actor, [rule])).get(rule.id) ?? [];
  return {
    errors: [...scopeErrors, ...misfits.map((detail) => ofMisfit(rule, detail))],
    warnings: [...doubts, ...health],
  };
}

/** Whatever does not fit the metrics that there are is the unit, or the triggers of a quorum. */
const ofMisfit = ({ kind }: Rule, detail: string) => ({ pointer: kind === 'quorum' ? '/triggers' : '/unit', detail });
