import type { PoolClient } from 'pg';
import type { LimitInput, SavedLimit } from '../../../contracts/api/limits.ts';
import type { CheckedLimit } from '../../../contracts/api/metric-alerting.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { LimitRule } from '../../../core/detection/rules/exceptions.ts';
import { asThreshold } from '../../../core/detection/rules/plan-limits.ts';
import type { ThresholdRule } from '../../../core/detection/rules/rule.ts';
import { isNumericLimit } from '../../../core/health/limit-fit.ts';
import type { HealthLanguage } from '../../../core/health/describe-finding.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { touchDevices } from '../../fleet/devices/write-devices.ts';
import type { Outcome } from '../../outcome.ts';
import { checkRulesKnownEverywhere } from '../rules/check-new-fields.ts';
import { insertRuleVersions } from '../rules/write-rules.ts';
import { loadWatchedDevices } from './fit-to-history.ts';
import { findLimitWarnings } from './limit-warnings.ts';
import { toLimit } from './load-limits.ts';
import { loadLimitPlan, type LimitPlan, type LimitStores, type PlanOptions } from './plan-limit.ts';
import { previewLimit } from './preview-limit.ts';

/** Saves a limit, and only then looks for warnings, so that they do not delay it. */
export async function setLimit(
  stores: LimitStores,
  actor: Actor,
  input: LimitInput,
  language?: HealthLanguage,
  { isTyped }: Pick<PlanOptions, 'isTyped'> = {},
): Promise<Outcome<RegistryWriteResult<SavedLimit>>> {
  const saved = await saveLimit(stores, actor, input, { language, isTyped });
  if (!saved.ok) return saved;
  const { result: plan, registryVersion } = saved.value;
  return successResult({ result: await describePlan(stores, actor, plan, language), registryVersion });
}

/**
 * What `setLimit` would answer.
 * @param previewed the id of a device for which to add a preview
 */
export async function checkLimit(
  stores: LimitStores,
  actor: Actor,
  input: LimitInput,
  language?: HealthLanguage,
  previewed?: string,
): Promise<Outcome<CheckedLimit>> {
  const plan = await loadLimitPlan(stores.database, actor, input, {
    formerlySent: await readFormerlySentUnits(stores, input),
    language,
  });
  if (!plan.ok) return plan;
  const described = await describePlan(stores, actor, plan.value, language);
  if (previewed === undefined) return successResult(described);
  const preview = await previewLimit(stores, actor, plan.value.rule, previewed);
  return preview.ok ? successResult({ ...described, preview: preview.value }) : preview;
}

export async function saveLimit(
  stores: LimitStores,
  actor: Actor,
  input: LimitInput,
  options: PlanOptions,
): Promise<Outcome<RegistryWriteResult<LimitPlan>>> {
  const formerlySent = await readFormerlySentUnits(stores, input);
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const plan = await loadLimitPlan(client, actor, input, { ...options, formerlySent });
    if (!plan.ok) return plan;
    const error = await checkRulesKnownEverywhere(stores.redis, [plan.value.rule]);
    if (error !== undefined) return { ok: false, error };
    const audit = await insertRuleVersions(client, actor, [plan.value.rule], version);
    if (plan.value.change !== 'none') await touchWatchedMeters(client, plan.value.rule, version);
    return audit.ok ? successResult({ result: plan.value, audit: audit.value }) : audit;
  });
}

/** Projecting their records again gives a limit on consumption the readings of the last day. */
async function touchWatchedMeters(client: PoolClient, rule: LimitRule, version: string): Promise<void> {
  const threshold = rule.kind === 'rate' ? asThreshold<ThresholdRule>(rule) : undefined;
  if (threshold === undefined || !isNumericLimit(threshold)) return;
  const devices = await loadWatchedDevices(client, threshold);
  await touchDevices(
    client,
    devices.map(({ id }) => id),
    version,
  );
}

/**
 * After an upgrade, a device's stated unit is unknown until its next reading. Release 0.7.0 recorded these for each metric,
 * with the time of the last such reading. Remove in 0.9.0.
 */
async function readFormerlySentUnits(
  { redis }: LimitStores,
  { metric, unit, above, below }: LimitInput,
): Promise<string[]> {
  // A limit that needs no guess at its unit is saved without Redis.
  if (redis === undefined || unit !== undefined || (above ?? below) === undefined) return [];
  return Object.entries(await redis.hgetall(redisKeys.sentUnits)).flatMap(([field, sentAtMs]) => {
    const [name, sent = ''] = field.split('|');
    return name === metric && Date.now() - Number(sentAtMs) < 2 * DAY_MS ? sent : [];
  });
}

async function describePlan(
  stores: LimitStores,
  actor: Actor,
  plan: LimitPlan,
  language: HealthLanguage | undefined,
): Promise<SavedLimit> {
  return {
    rule: plan.rule.id,
    change: plan.change,
    limit: toLimit(plan.rule),
    replaces: plan.replaces.map(({ id, headline }) => ({ rule: id, headline })),
    detects_silence: plan.detectsSilence,
    warnings: await findLimitWarnings(stores, actor, plan, language),
  };
}
