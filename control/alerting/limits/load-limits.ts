/** Finds the rules that bear on all devices, a site or one device, without reading the limits of the others. */
import type { PoolClient } from 'pg';
import type { Limit } from '../../../contracts/api/limits.ts';
import { isExemption, type LimitLike, type ScopedDevice } from '../../../core/detection/rules/exceptions.ts';
import { isConsumptionRule } from '../../../core/detection/rules/rule-kinds.ts';
import { asThreshold, fixedMarginOf, stateOf } from '../../../core/detection/rules/plan-limits.ts';
import { ruleLimits } from '../../../core/detection/rules/rule-limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { Actor } from '../../actor.ts';
import { findSite } from '../../fleet/zones/find-site.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { mutedUntilField } from '../rules/muted-until.ts';
import { loadTargetsWithSeries } from '../rules/watched-devices.ts';

export type Queryable = Pick<PoolClient, 'query'>;

export interface LimitTarget {
  readonly site?: string | undefined;
  readonly device?: string | undefined;
}

/** A device that has no site, zone or tag, and that no rule names. */
export const ANY_DEVICE: ScopedDevice = { device: '', zones: [], tags: [] };

/** Selects each current rule `r` for `parseRuleRows`. */
export const SELECT_RULES_SQL = `
  SELECT definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition FROM current_rules r`;

export const parseRuleRows = (rows: readonly { readonly definition: unknown }[]): readonly Rule[] =>
  rows.flatMap(({ definition }) => ignoringUnknownFields(ruleSchema).safeParse(definition).data ?? []);

/** What a rule's scope selects the target by. Unknown and foreign ids get the same error. */
export async function findScopeOf(
  database: Queryable,
  { zones }: Actor,
  { site, device }: LimitTarget,
): Promise<Outcome<ScopedDevice>> {
  if (device !== undefined) {
    const [found] = await loadTargetsWithSeries(database, zones, device);
    if (found !== undefined) return successResult(found);
    return fieldErrorOutcome(
      'device',
      `must be the id of a device, and there is no device ${device} in service: see "telltale devices list"`,
    );
  }
  if (site === undefined) return successResult(ANY_DEVICE);
  const found = await findSite(database, { zones }, site);
  return found.ok ? successResult({ device: '', zones: [site], tags: [] }) : found;
}

/** The rules, enabled or not, whose scope selects the target. Nearer limits may have replaced them. */
export async function loadRulesSelecting(
  database: Queryable,
  { device, zones, tags }: ScopedDevice,
): Promise<readonly Rule[]> {
  const selects = (list: string, names: string): string =>
    `coalesce(r.stored_definition->'scope'->'${list}' ?| ${names}::text[], true)`;
  const { rows } = await database.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE r.kind <> 'quorum' AND ${selects('devices', '$1')} AND ${selects('zones', '$2')} AND ${selects('tags', '$3')}
     ORDER BY r.id`,
    [[device], zones, tags],
  );
  return parseRuleRows(rows);
}

export const isLimitLike = (rule: Rule): rule is LimitLike =>
  rule.kind === 'threshold' || rule.kind === 'absence' || isConsumptionRule(rule);

/** @param listed what an ordinary range rule, which may list several, is the limit of */
export function toLimit(rule: LimitLike, listed?: { readonly metric: string; readonly device: string }): Limit {
  const metric = listed?.metric ?? rule.scope.metrics[0] ?? '';
  const level = rule.limit_for ?? 'device';
  const watching = rule.kind === 'absence' || isExemption(rule) ? undefined : asThreshold(rule);
  const state = rule.kind === 'threshold' && watching ? stateOf(watching) : undefined;
  const bounds = state === undefined ? ruleLimits(watching) : undefined;
  return {
    rule: rule.id,
    limit_for: level,
    site: rule.scope.zones?.[0] ?? null,
    device: level === 'device' ? (listed?.device ?? rule.scope.devices?.[0] ?? null) : null,
    metric: metric === ANY_METRIC ? null : metric,
    offline: metric === ANY_METRIC,
    above: bounds?.upper?.limit ?? null,
    below: bounds?.lower?.limit ?? null,
    ...(rule.kind === 'rate' && { per: rule.per }),
    ...(bounds?.upper && { recovers_below: bounds.upper.clearLimit }),
    ...(bounds?.lower && { recovers_above: bounds.lower.clearLimit }),
    ...(watching?.fixed_margin === true && { margin: fixedMarginOf(watching, watching.unit) }),
    state: state ?? null,
    exempt: isExemption(rule),
    unit: watching?.unit ?? null,
    duration_s: rule.kind === 'absence' ? rule.absent_s : rule.duration_s,
    severity: rule.severity,
    headline: rule.headline,
    ...(rule.cap?.instruction !== undefined && { instruction: rule.cap.instruction }),
    enabled: rule.enabled,
    ...(rule.schedule && { schedule: rule.schedule }),
    ...mutedUntilField(rule.mutes, listed?.device ?? rule.scope.devices?.[0]),
    shared: rule.limit_for === undefined,
    overrides: rule.overrides ?? [],
  };
}
