import type { PoolClient } from 'pg';
import type { DeviceLimits, LimitChanges, SetLimits } from '../../../contracts/api/device-limits.ts';
import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, selectBandRules } from '../../../core/detection/rules/allowed-band.ts';
import { withExceptions } from '../../../core/detection/rules/exceptions.ts';
import { planLimits } from '../../../core/detection/rules/plan-limits.ts';
import { namedMetricsOf } from '../../../core/detection/rules/rule-metrics.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import type { HealthLanguage } from '../../../core/health/describe-finding.ts';
import { successResult } from '../../../core/result.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import { findRuleWarnings } from '../../system/health/save-warnings.ts';
import { loadActiveRules } from './active-rules.ts';
import { parseRuleInput } from './parse-rules.ts';
import { RULES_WITH_EXTENSIONS_SQL } from './rule-extensions.ts';
import { ruleOutsideZonesError, ruleWithinZonesSql } from './stored-rule.ts';
import { loadTargetsWithSeries, type TargetWithSeries } from './watched-devices.ts';
import { insertRuleVersions } from './write-rules.ts';

const rulesOn = (rules: readonly Rule[], target: TargetWithSeries, metric: string): readonly Rule[] =>
  withExceptions(rules).filter(
    (rule) => rule.kind !== 'quorum' && namedMetricsOf(rule).includes(metric) && isDeviceInRuleScope(rule, target),
  );

const detectsSilence = (rules: readonly Rule[]): boolean =>
  rules.some((rule) => rule.kind === 'absence' && rule.enabled && rule.emits === 'alert' && rule.status === 'Actual');

/** What the enabled rules allow for each of a device's metrics. */
export async function listDeviceLimits(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<DeviceLimits>> {
  const [target] = await loadTargetsWithSeries(database, actor.zones, id);
  if (target === undefined) return deviceNotFound(id);
  const active = await loadActiveRules(database);
  const items = target.series.map(({ name, unit }) => {
    const rules = rulesOn(active, target, name);
    const bandRules = selectBandRules(rules);
    const isAtOnce = bandRules.some((rule) => rule.or_below !== undefined && rule.duration_s === 0);
    return {
      metric: name,
      band: allowedBand(bandRules, unit),
      ...(isAtOnce && { at_once: true as const }),
      detects_silence: detectsSilence(rules),
    };
  });
  return successResult({ items });
}

/** Changes the rules so that exactly one range, or none, watches a device's temperature. */
export async function setDeviceLimits(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  input: SetLimits,
): Promise<Outcome<RegistryWriteResult<LimitChanges>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const plan = await loadPlan(client, actor, id, input);
    if (!plan.ok) return plan;
    const audit = await insertRuleVersions(client, actor, plan.value.rules, version);
    return audit.ok ? successResult({ result: { changes: plan.value.changes }, audit: audit.value }) : audit;
  });
}

/** What `setDeviceLimits` would change, with warnings about the rule that would get the device. */
export async function checkDeviceLimits(
  stores: Stores,
  actor: Actor,
  id: string,
  { language, ...input }: SetLimits & { readonly language: HealthLanguage },
) {
  const plan = await loadPlan(stores.database, actor, id, input);
  if (!plan.ok) return plan;
  const { changes, rules, current } = plan.value;
  const gaining = rules.filter((rule) => rule.enabled && 'scope' in rule && rule.scope.devices?.includes(id));
  // A sensor that was just adopted has not sent its metric yet.
  const warnings = [...(await findRuleWarnings(stores, actor, gaining, language, 'metric-missing')).values()].flat();
  return successResult({ changes, warnings, detects_silence: detectsSilence(current) });
}

async function loadPlan(database: Pick<PoolClient, 'query'>, actor: Actor, id: string, input: SetLimits) {
  const fleet = await loadTargetsWithSeries(database, actor.zones);
  const target = fleet.find(({ device }) => device === id);
  if (target === undefined) return deviceNotFound(id);
  const series = target.series.find(({ name }) => name === input.metric);
  // A sensor that was just adopted has no stored metrics yet.
  if (
    input.range !== null &&
    target.series.length > 0 &&
    !(series?.isNumber && converterBetween(series.unit ?? 'Cel', 'Cel'))
  )
    return fieldErrorOutcome('metric', `must be a temperature that ${id} has sent`);
  const { rows } = await database.query<{ id: string; definition: unknown; is_within: boolean }>(
    `SELECT id, definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition,
       ${ruleWithinZonesSql('$1')} AS is_within
     FROM (SELECT DISTINCT ON (id) * FROM ${RULES_WITH_EXTENSIONS_SQL} ORDER BY id, version DESC) r ORDER BY id`,
    [actor.zones],
  );
  const stored = rows.flatMap(({ definition }) => ignoringUnknownFields(ruleSchema).safeParse(definition).data ?? []);
  const mayChange = (rule: string): boolean => rows.find((row) => row.id === rule)?.is_within ?? true;
  const planned = planLimits(
    { ...input, target, isAtOnce: input.at_once },
    {
      rules: stored,
      takenIds: new Set(rows.map((row) => row.id)),
      mayChange,
      // A device that was chosen by its tag stays, even if it has only sent other metrics so far.
      devicesOf: (rule) =>
        fleet
          .filter(
            (each) =>
              rule.scope.tags !== undefined ||
              each.series.length === 0 ||
              each.series.some(({ name }) => rule.scope.metrics.includes(name)),
          )
          .flatMap((each) => (withExceptions([rule]).some((own) => isDeviceInRuleScope(own, each)) ? each.device : [])),
    },
  );
  const rules: Rule[] = [];
  const changes: LimitChanges['changes'] = [];
  for (const { change, rule: definition } of planned) {
    const parsed = parseRuleInput(definition);
    if (!parsed.ok) return parsed;
    const rule = parsed.value;
    if (!mayChange(rule.id)) return { ok: false, error: ruleOutsideZonesError(rule) } as const;
    const metrics = rule.kind === 'threshold' ? rule.scope.metrics : [];
    const other = target.series.find(({ name }) => name !== input.metric && metrics.includes(name));
    if (other !== undefined)
      return fieldErrorOutcome('metric', `shares the rule ${rule.id} with ${other.name}: give each its own rule first`);
    rules.push(rule);
    changes.push({ rule: rule.id, headline: rule.headline, change });
  }
  return successResult({ rules, changes, current: rulesOn(stored, target, input.metric) });
}
