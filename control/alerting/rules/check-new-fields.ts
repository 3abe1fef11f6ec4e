import { isConsumptionRule } from '../../../core/detection/rules/rule-kinds.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { COMMON_UNITS } from '../../../core/telemetry/unit-conversion.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { checkUpgradeFinished } from '../../upgrade-unfinished.ts';
import type { OperationError } from '../../outcome.ts';

/** A worker of release 0.7.0 would skip a rule with a unit that it does not know, and misread a limit on consumption. Remove in 0.9.0. */
export async function checkRulesKnownEverywhere(
  redis: Redis | undefined,
  rules: readonly Rule[],
): Promise<OperationError | undefined> {
  if (rules.some(isConsumptionRule)) return await checkUpgradeFinished(redis, '0.8.0', 'a limit on consumption');
  const units = rules.flatMap(unitsOf);
  const rare = units.find((unit) => unit !== undefined && !COMMON_UNITS.includes(unit));
  return rare === undefined ? undefined : await checkUpgradeFinished(redis, '0.8.0', `the unit ${rare}`);
}

function unitsOf(rule: Rule): readonly (string | undefined)[] {
  if (rule.kind === 'formula') return Object.values(rule.inputs).map(({ unit }) => unit);
  return 'unit' in rule ? [rule.unit] : [];
}
