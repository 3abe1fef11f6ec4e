import { MAX_REORDER_DELAY_S } from '../../../core/detection/state/reorder-buffer.ts';
import { MAX_REFERENCE_AGE } from '../../../core/detection/kinds/rate-measure.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { DAY_S } from '../../../core/time/units.ts';

/** Caps how far back readings are loaded for absence rules. */
const MAX_ABSENCE_LOOKBACK_S = DAY_S;
const MAX_LEAD_IN_S = 3 * DAY_S;

/** Selects the readings that a set of rules needs. */
export interface ReadingHistoryFilter {
  readonly metrics: readonly string[];
  /** Undefined for all devices. */
  readonly devices?: readonly string[] | undefined;
  /** Whether to include latitude and longitude readings. */
  readonly positions: boolean;
  /** Readings that arrived in the period are found up to this age in seconds, even behind newer ones. */
  readonly oldestS: number;
  /** The metrics whose state at the start of the period matters, and how long before it their replay begins. */
  readonly leadIn?: { readonly metrics: readonly string[]; readonly seconds: number };
}

export function historyFilterForRules(rules: readonly Rule[]): ReadingHistoryFilter {
  const ages = rules.map((rule) => {
    if (rule.kind === 'absence') return Math.min(rule.absent_s, MAX_ABSENCE_LOOKBACK_S);
    return 'lateness_s' in rule && rule.lateness_s > MAX_REORDER_DELAY_S ? rule.lateness_s : 0;
  });
  const holding = rules.filter((rule) => leadInSOf(rule) !== undefined);
  return {
    metrics: [...new Set(rules.flatMap(inputMetricsOf))],
    positions: rules.some(({ kind }) => kind === 'geofence'),
    oldestS: Math.max(0, ...ages),
    leadIn: {
      metrics: holding.flatMap(inputMetricsOf),
      seconds: Math.min(MAX_LEAD_IN_S, Math.max(0, ...holding.map((rule) => leadInSOf(rule) ?? 0))),
    },
  };
}

/** Undefined for a rule that starts with the period. */
function leadInSOf(rule: Rule): number | undefined {
  if (rule.kind === 'quorum' || rule.emits === 'trigger') return undefined;
  switch (rule.kind) {
    case 'deviation':
      return undefined;
    case 'absence':
      return 0;
    case 'rate':
      return MAX_REFERENCE_AGE * rule.over_s + Math.max(rule.duration_s, rule.clear_after_s);
    case 'threshold':
    case 'geofence':
    case 'formula':
      return Math.max(rule.duration_s, rule.clear_after_s);
  }
}
