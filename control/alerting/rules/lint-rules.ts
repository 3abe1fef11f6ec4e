import type { Pool } from 'pg';
import { triggerCompatibilityErrors } from '../../../core/detection/rules/earthquake-fields.ts';
import { isLimit, isRangeOfDevices } from '../../../core/detection/rules/exceptions.ts';
import { namedMetricsOf } from '../../../core/detection/rules/rule-metrics.ts';
import {
  checkRuleAgainstRegistry,
  shortNamesOf,
  type RuleErrorsAndWarnings,
} from '../../../core/detection/rules/rule-warnings.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { DatabaseStore } from '../../stores.ts';
import { IS_DEMO_DEVICE_LIMIT_SQL } from '../../system/demo/demo-belongings.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { loadRegistryNames, readMetricsInScope } from './rule-references.ts';
import { ruleVisibleSql } from './stored-rule.ts';
import { loadQuorumTriggerRules } from './trigger-sources.ts';

/** Checks each rule's references against the registry. The given rules may refer to each other. */
export async function lintRules(
  rules: readonly Rule[],
  { database }: DatabaseStore,
  actorZones: ZoneScope,
): Promise<ReadonlyMap<string, RuleErrorsAndWarnings>> {
  const known = await loadRegistryNames(database, actorZones);
  const emitting = rules.map((rule) => [rule.id, 'emits' in rule && rule.emits === 'trigger'] as const);
  const names = { ...known, rules: new Map([...known.rules, ...emitting]) };
  const found = new Map<string, RuleErrorsAndWarnings>();
  for (const rule of rules) {
    const metrics = namedMetricsOf(rule).flatMap((metric) => [metric, ...shortNamesOf(metric)]);
    const { errors: misfits, warnings: doubts } = checkRuleAgainstRegistry(
      rule,
      await readMetricsInScope(database, rule, actorZones, metrics),
      names,
    );
    const triggerErrors =
      rule.kind === 'quorum'
        ? triggerCompatibilityErrors(rule, await loadQuorumTriggerRules(database, rule, rules, actorZones))
        : [];
    found.set(rule.id, {
      errors: [...misfits, ...triggerErrors],
      warnings: [...doubts, ...(await findLimitsBeside(database, rule, actorZones))],
    });
  }
  return found;
}

/** Somebody who adds a threshold for a site may expect it to replace the limit for all devices. */
async function findLimitsBeside(database: Pool, rule: Rule, actorZones: ZoneScope): Promise<readonly string[]> {
  if (rule.kind !== 'threshold' || rule.emits !== 'alert' || isLimit(rule) || isRangeOfDevices(rule)) return [];
  const { rows } = await database.query<{ metric: string }>(
    `SELECT DISTINCT stored_definition->'scope'->'metrics'->>0 AS metric FROM current_rules r
     WHERE stored_definition->'scope'->'metrics' ?| $2 AND enabled AND stored_definition ? 'limit_for'
       AND NOT ${IS_DEMO_DEVICE_LIMIT_SQL} AND id <> $3 AND ${ruleVisibleSql('$1')} ORDER BY 1`,
    [actorZones, rule.scope.metrics, rule.id],
  );
  return rows.map(
    ({ metric }) =>
      `${metric} has limits, and this rule applies in addition, also to exempt devices. If you meant to change a limit instead, select the value on a device's page, or use "telltale limits set"`,
  );
}
