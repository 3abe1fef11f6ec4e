import type { NamedRef } from '../../../contracts/api/common.ts';
import type { Device } from '../../../contracts/api/devices.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import type { ScopeMetric } from '../../components/fleet-pickers.tsx';
import { findMetric, titleOf } from '../../components/metric/metric-actions.ts';
import type { Probe } from '../../components/value/probe.ts';
import { limitTexts } from '../../i18n/limits.ts';

/** What turns the ids in a rule into titles. */
export interface Names {
  readonly sites: readonly NamedRef[];
  readonly areas: readonly NamedRef[];
  readonly metrics: readonly ScopeMetric[];
}

/** A limit with its rule, or an offline switch that is not set and has neither. */
export interface ListedLimit {
  readonly metric: string;
  readonly site: string | undefined;
  readonly device?: string | undefined;
  readonly limit?: Limit;
  readonly rule?: RuleResource | undefined;
}

export function joinLimits(limits: readonly Limit[], rules: readonly RuleResource[]): readonly ListedLimit[] {
  const rulesById = new Map(rules.map((rule) => [rule.id, rule]));
  return limits.map((limit) => ({
    metric: limit.metric ?? ANY_METRIC,
    site: limit.site ?? undefined,
    device: limit.device ?? undefined,
    limit,
    rule: rulesById.get(limit.rule),
  }));
}

export const isOfflineSwitchOf = (site: string | undefined, listed: ListedLimit): boolean =>
  listed.metric === ANY_METRIC && listed.site === site && listed.device === undefined;

export function titleOfMetric(metric: string, { metrics }: Names): string {
  if (metric === ANY_METRIC) return limitTexts.value.offline;
  return titleOf(metric, metrics.find(({ name }) => name === metric)?.label);
}

export const siteNameOf = ({ site }: ListedLimit, { sites }: Names): string | null =>
  sites.find(({ id }) => id === site)?.name ?? site ?? null;

/** `All devices`, or the name of the site or the device. */
export const titleOfTarget = (listed: ListedLimit, names: Names, device: Device | undefined): string =>
  listed.device === undefined
    ? (siteNameOf(listed, names) ?? limitTexts.value.allDevices)
    : (device?.name ?? listed.device);

/** The type and units of a limit's value. They come from its device, then from the fleet's metric, then from the limit. */
export function probeOf({ metric, limit }: ListedLimit, { metrics }: Names, device?: Device): Probe {
  const common = metrics.find(({ name }) => name === metric);
  const sent = (device && findMetric(device, metric)) ?? common;
  const isNumber = limit?.exempt === false ? limit.state === null : common?.numeric !== false;
  return {
    metric,
    unit: sent?.unit ?? null,
    display_unit: sent?.display_unit,
    limitUnit: limit?.unit,
    value: isNumber && metric !== ANY_METRIC ? 0 : false,
  };
}
