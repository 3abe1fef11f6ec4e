/** What a transition of a condition says about its cause. This is the one place that reports a start and a peak. */
import type { Evidence, Severity } from '../../alerts/alert.ts';
import { sideOf } from '../../alerts/limit-side.ts';
import { kindOf, type ConditionRule, type ConditionState } from '../kinds/condition-kinds.ts';
import { hasTrait, kindHas, type RuleWith } from '../rules/rule-kinds.ts';
import { isOnLowerSide } from '../rules/rule-limits.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { Breach } from '../state/breach.ts';
import { findBreachedMetric, ownProperty, type HysteresisState, type Mutable } from '../state/hysteresis.ts';
import type { LimitCheckResult, RuleTransition } from '../state/reading-evaluation.ts';

export type Condition = Pick<HysteresisState, 'raised'> & Partial<HysteresisState>;

/** One measure, with the condition before and after it. */
export interface ConditionStep {
  readonly before: Condition;
  readonly after: Condition;
  readonly measured: LimitCheckResult;
}

export function evidenceOf(
  rule: ConditionRule,
  kind: RuleTransition['kind'],
  severity: Severity,
  step: ConditionStep,
): Evidence {
  const { measure, readings, computedValue } = step.measured;
  const { breach, metrics = {} } = step.after;
  // Assigned field by field: spreading several objects is many times slower.
  const evidence: Mutable<Omit<Evidence, 'readings'>> = { rule_version: rule.version };
  if (hasTrait(rule, 'hasLimit')) evidence.limit = limitOf(rule, kind, severity, step);
  if (computedValue !== undefined) evidence.measure = computedValue;
  const unit = ruleUnitOf(rule);
  if (unit !== undefined) evidence.unit = unit;
  if (kind === 'raised' && breach !== undefined) {
    evidence.since_us = Math.min(breach.sinceUs, measure.timeUs);
    if (hasTrait(rule, 'hasLimit')) evidence.side = sideOf(rule, breach.peak.value).side;
  }
  const peak = peakEvidenceOf(rule, breach);
  if (peak !== undefined) evidence.peak = peak;
  const compared = readings();
  const sinceUs = kind === 'cleared' ? ownProperty(metrics, measure.metric)?.withinSinceUs : evidence.since_us;
  const own = kindOf(rule).evidenceOf?.(rule, { readings: compared, measure: measure.value, sinceUs });
  return Object.assign(evidence, own, {
    readings: compared.map(({ device, metric, timeUs, value }) => ({ device, metric, time_us: timeUs, value })),
  });
}

/** The evidence of an end that no measure has caused. The state may be from before the rule changed its kind. */
export function endEvidenceOf(rule: DeviceRule, { kind, breach, unit }: ConditionState): Evidence {
  const peak = peakEvidenceOf(rule, breach, kind);
  if (peak === undefined) return { rule_version: rule.version, readings: [] };
  return { rule_version: rule.version, ...(unit !== undefined && { unit }), peak, readings: [] };
}

/** Undefined for a kind without a limit. A measure that stands for several metrics is named after the first. */
export function peakEvidenceOf(rule: DeviceRule, breach: Breach | undefined, kind = rule.kind): Evidence['peak'] {
  if (breach === undefined || !kindHas(kind, 'hasLimit')) return undefined;
  const metrics = namedMetricsOf(rule);
  const isOwnMetric = !kindHas(kind, 'computesMeasure') || metrics.includes(breach.metric);
  const metric = isOwnMetric ? breach.metric : (metrics[0] ?? breach.metric);
  return { metric, value: breach.peak.value, time_us: breach.peak.timeUs };
}

/** The limit that was crossed: the clear limit, or the limit of the level with this severity. In a range, at the breached end. */
function limitOf(
  rule: RuleWith<'hasLimit'>,
  kind: RuleTransition['kind'],
  severity: Severity,
  { before, measured: { measure } }: ConditionStep,
): number {
  if (hasTrait(rule, 'hasRange') && rule.or_below !== undefined) {
    const breached = before.raised ? findBreachedMetric(rule, measure, before.metrics) : undefined;
    const isLower = breached?.isLower ?? isOnLowerSide(rule, measure.value ?? NaN);
    if (isLower) return kind === 'cleared' ? rule.or_below.clear_limit : rule.or_below.limit;
  }
  if (kind === 'cleared') return rule.clear_limit;
  if (severity === rule.severity) return rule.limit;
  return rule.levels.find((level) => level.severity === severity)?.limit ?? rule.limit;
}
