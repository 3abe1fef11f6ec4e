/** The limits of one device, and the route that sets a temperature range in °C. */
import type { DeviceLimits, LimitChanges, SetLimits } from '../../../contracts/api/device-limits.ts';
import type { LimitInput } from '../../../contracts/api/limits.ts';
import { allowedBand, selectBandRules } from '../../../core/detection/rules/allowed-band.ts';
import { hasTrait } from '../../../core/detection/rules/rule-kinds.ts';
import { ANY_METRIC, metricNameSchema } from '../../../core/detection/rules/rule-parts.ts';
import type { HealthLanguage } from '../../../core/health/describe-finding.ts';
import { successResult } from '../../../core/result.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import { findLimitWarnings } from '../limits/limit-warnings.ts';
import { effectiveLimitsOf } from '../limits/list-limits.ts';
import { loadRulesSelecting } from '../limits/load-limits.ts';
import { loadLimitPlan, type LimitPlan, type LimitStores } from '../limits/plan-limit.ts';
import { saveLimit } from '../limits/set-limit.ts';
import { detectsSilence, rulesReading, rulesWatching } from '../limits/watching-rules.ts';
import { mutedUntilField } from './muted-until.ts';
import { loadTargetsWithSeries } from './watched-devices.ts';

const DEFAULT_DELAY_S = 600;

/** What the enabled rules allow for each of a device's metrics. */
export async function listDeviceLimits(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<DeviceLimits>> {
  const [target] = await loadTargetsWithSeries(database, actor.zones, id);
  if (target === undefined) return deviceNotFound(id);
  const selecting = await loadRulesSelecting(database, target);
  const active = rulesWatching(selecting, target);
  const limits = effectiveLimitsOf(selecting, id);
  const items = target.series.map(({ name, unit }) => {
    const reading = rulesReading(active, name);
    const mutes = reading.flatMap((rule) => (hasTrait(rule, 'readsValues') ? rule.mutes : []));
    const bandRules = selectBandRules(reading);
    const isAtOnce = bandRules.some((rule) => rule.or_below !== undefined && rule.duration_s === 0);
    return {
      metric: name,
      band: allowedBand(bandRules, unit),
      ...(isAtOnce && { at_once: true as const }),
      detects_silence: detectsSilence(active, name),
      ...mutedUntilField(mutes, id),
      limit: limits.get(name) ?? null,
    };
  });
  return successResult({ items, offline: limits.get(ANY_METRIC) ?? null });
}

/** Saves the device's own limit, so that exactly one range, or none, watches its temperature. */
export async function setDeviceLimits(
  stores: LimitStores,
  actor: Actor,
  id: string,
  input: SetLimits,
): Promise<Outcome<RegistryWriteResult<LimitChanges>>> {
  const request = await toLimitRequest(stores, actor, id, input);
  if (!request.ok) return request;
  const saved = await saveLimit(stores, actor, request.value.limit, { delayFrom: request.value.delayFrom });
  return saved.ok ? successResult({ ...saved.value, result: { changes: changesOf(saved.value.result) } }) : saved;
}

/** What `setDeviceLimits` would change, with warnings about the device's limit. */
export async function checkDeviceLimits(
  stores: Stores,
  actor: Actor,
  id: string,
  { language, ...input }: SetLimits & { readonly language: HealthLanguage },
) {
  const request = await toLimitRequest(stores, actor, id, input);
  if (!request.ok) return request;
  const { limit, delayFrom } = request.value;
  const plan = await loadLimitPlan(stores.database, actor, limit, { delayFrom });
  if (!plan.ok) return plan;
  return successResult({
    changes: changesOf(plan.value),
    warnings: await findLimitWarnings(stores, actor, plan.value, language),
    detects_silence: plan.value.detectsSilence,
  });
}

function changesOf({ rule: { id, headline }, change }: LimitPlan): LimitChanges['changes'] {
  if (change === 'none') return [];
  return [{ rule: id, headline, change: change === 'created' ? change : 'joined' }];
}

async function toLimitRequest({ database }: DatabaseStore, actor: Actor, id: string, input: SetLimits) {
  const { metric, range, at_once: isAtOnce, headline } = input;
  const [target] = await loadTargetsWithSeries(database, actor.zones, id);
  if (target === undefined) return deviceNotFound(id);
  const series = target.series.find(({ name }) => name === metric);
  const isTemperature = series?.isNumber === true && converterBetween(series.unit ?? 'Cel', 'Cel') !== undefined;
  // A sensor that was just adopted has no stored metrics yet.
  const isRefused = range !== null && target.series.length > 0 && !isTemperature;
  if (isRefused || !metricNameSchema.safeParse(metric).success)
    return fieldErrorOutcome('metric', `must be a temperature that ${id} has sent`);
  const condition =
    range === null ? { exempt: true as const } : { below: range.min, above: range.max, unit: 'Cel', headline };
  const limit: LimitInput = { metric, device: id, override_rules: true, ...condition };
  const delayFrom = (replacedS = DEFAULT_DELAY_S): number => {
    if (isAtOnce === true) return 0;
    return isAtOnce === false && replacedS === 0 ? DEFAULT_DELAY_S : replacedS;
  };
  return successResult({ limit, delayFrom });
}
