import { findUnfittingRules } from '../../../control/alerting/limits/find-unfitting-rules.ts';
import { isLimitLike, toLimit } from '../../../control/alerting/limits/load-limits.ts';
import { correctMetricUnit as correct, clearFirstSeenUnit } from '../../../control/fleet/devices/correct-unit.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { storedUnitOf, suggestUnit } from '../../../core/telemetry/unit-conversion.ts';
import { primaryUnitOf } from '../../../core/telemetry/units.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { describeCondition, describeTarget } from '../../alerting/limits/describe-limit.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printWarnings, type OutputOptions } from '../../output/print.ts';
import { waitForProjection, withRedis, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

const NO_UNIT = 'none';

/** Changes the unit that a metric accepts, for when its first reading had a wrong or missing unit. */
export async function correctUnit(device: string, metric: string, text: string, options: OutputOptions): Promise<void> {
  const unit = parseUnit(text);
  await withCommandStores(async ({ database, redisUrl }) => {
    const outcome = await correct({ database }, localOperator(), device, metric, unit);
    const hint = outcome.ok ? undefined : hintOf(outcome.error.code, device, text);
    if (!outcome.ok && hint !== undefined) {
      throw new CommandFailure(`${outcome.error.detail}${hint}`, { code: outcome.error.code });
    }
    const { result, registryVersion } = unwrapOutcome(outcome);
    await waitForProjection(redisUrl, registryVersion);
    if (redisUrl !== undefined) await withRedis(redisUrl, (redis) => clearFirstSeenUnit(redis, device, metric));
    const { unit_before: before, stored_before_is_now: archivedAs, is_back: isBack, ...corrected } = result;
    const restored = isBack ? `; its earlier readings in ${unitName(unit)} are restored` : '';
    printConfirmation(
      options,
      { ...corrected, unit_before: before, stored_before_is_now: archivedAs },
      `${metric} of ${device} is in ${unitName(unit)} from now on${restored}. Its readings in ${unitName(before)} are kept as ${archivedAs}`,
    );
    const unfitting = await findUnfittingRules(database, localOperator(), device, metric);
    printWarnings([
      ...(result.warnings ?? []),
      ...unfitting.map((rule) => describeUnfitting(rule, device, metric, text)),
    ]);
  });
}

/** @param unit the metric's new unit, as it was typed */
function describeUnfitting(rule: Rule, device: string, metric: string, unit: string): string {
  const effect = `cannot alert on ${metric} of ${device}, because its unit does not fit ${unit}`;
  if (!isLimitLike(rule) || rule.limit_for === undefined)
    return `the rule "${rule.headline}" (${rule.id}) ${effect}. Fix: change the unit in the rule`;
  const limit = toLimit(rule);
  const sides = (['below', 'above'] as const).flatMap((side) =>
    limit[side] === null ? [] : `--${side} ${limit[side]}`,
  );
  const command = `telltale limits set ${metric} --device ${device} ${sides.join(' ')} --unit ${unit}`;
  return `the limit for ${describeTarget(limit)} (${describeCondition(limit)}) ${effect}. Fix: check the numbers, then run "${command}"`;
}

function hintOf(code: string, device: string, text: string): string | undefined {
  if (code === 'metric-unknown') return `: see "telltale devices show ${device}"`;
  return code === 'unit-unchanged' ? ` (${text} is stored in its primary unit)` : undefined;
}

function parseUnit(text: string): string | null {
  if (text === NO_UNIT) return null;
  const unit = primaryUnitOf(text)?.unit;
  if (unit !== undefined) return unit;
  const converted = storedUnitOf(text)?.unit;
  if (converted !== undefined) {
    throw new UsageFailure(
      `${text} is not a SenML unit: use the unit that the device converts it to. Only if a gateway converts it, use ${converted}`,
    );
  }
  const suggestion = suggestUnit(text);
  throw new UsageFailure(
    `${text} is not a SenML unit: use ${suggestion ?? `one such as Cel, hPa or %RH, or "${NO_UNIT}"`}`,
  );
}

function unitName(unit: string | null): string {
  return unit ?? 'no unit';
}
