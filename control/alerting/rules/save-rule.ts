import type { PoolClient } from 'pg';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { HealthLanguage } from '../../../core/health/describe-finding.ts';
import { successResult } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findRuleWarnings } from '../../system/health/save-warnings.ts';
import { applyRules } from './apply-rules.ts';
import { checkRuleScope } from './check-scope.ts';
import { lintRules } from './lint-rules.ts';
import { findEditableRule } from './stored-rule.ts';
import { ruleAuditEvent } from './write-rules.ts';
import { changeRegistryAndWarn, type Warned } from './unwatched-values.ts';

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
  if (applied.ok) return successResult(applied.value.result.warnings.map(({ warning }) => warning));
  const { errors, ...rejection } = applied.error;
  const located = errors?.map((error) => (error.pointer === `/${rule.id}` ? toFieldError(rule, error.detail) : error));
  return { ok: false, error: located === undefined ? rejection : { ...rejection, errors: located } };
}

interface RuleCheck {
  readonly errors: readonly { readonly pointer: string; readonly detail: string }[];
  readonly warnings: readonly string[];
}

/** Returns the errors and warnings that saving the rules together would, by rule id. */
export async function checkRules(
  stores: RuleStores,
  actor: Actor,
  rules: readonly Rule[],
  language?: HealthLanguage,
): Promise<ReadonlyMap<string, RuleCheck>> {
  const linted = await lintRules(rules, stores, actor.zones);
  const health = await findRuleWarnings(stores, actor, rules, language);
  const checks = new Map<string, RuleCheck>();
  for (const rule of rules) {
    const { errors = [], warnings = [] } = linted.get(rule.id) ?? {};
    const scopeErrors = (await checkRuleScope(stores.database, actor, rule))?.errors ?? [];
    checks.set(rule.id, {
      errors: [...scopeErrors, ...errors.map((detail) => toFieldError(rule, detail))],
      warnings: [...warnings, ...(health.get(rule.id) ?? [])],
    });
  }
  return checks;
}

/** A mismatch with existing metrics is attributed to the input that it names, to a quorum's `triggers`, or to `unit`. */
function toFieldError({ kind }: Rule, detail: string) {
  const input = /^inputs\.([^.]+)\.unit: /.exec(detail)?.[1];
  if (input !== undefined) return { pointer: `/inputs/${input}/unit`, detail };
  return { pointer: kind === 'quorum' ? '/triggers' : '/unit', detail };
}

interface RuleEnabledChange {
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
): Promise<Outcome<RegistryWriteResult<Warned>>> {
  return await changeRegistryAndWarn(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const rule = await findEditableRule(client, actor, id, expectedVersion);
    if (!rule.ok) return rule;
    if (rule.value.enabled === enabled) return successResult({ result: {}, audit: [] });
    const next = { ...rule.value, version: rule.value.version + 1, enabled };
    await writeNext(client, next, registryVersion);
    const audit: readonly AuditEvent[] = [ruleAuditEvent(rule.value, next)];
    return successResult({ result: {}, audit });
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
