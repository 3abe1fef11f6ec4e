/**
 * Turns a rule's condition into an alert: severity levels, mutes and schedules, repeats, and flapping. The rule kinds
 * only decide whether the condition holds; this part is the same for all of them.
 *
 *      condition holds ──▶ rule active? ──no──▶ suppressed, until the rule is active or the condition ends
 *                             │yes
 *                             ▼
 *                           raised ──▶ updated (severity, repeats) ──▶ cleared
 */
import type { EndReason, Evidence, Severity } from '../../alerts/alert.ts';
import { sideOf } from '../../alerts/limit-side.ts';
import type { Breach } from '../state/breach.ts';
import { formulaEvidenceOf } from '../kinds/formula.ts';
import { advanceHysteresis, findBreachedMetric, ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import { nextRuleActiveTimeUs } from '../rules/next-active-time.ts';
import { hasTrait, type RuleWith } from '../rules/rule-kinds.ts';
import { isOnLowerSide } from '../rules/rule-limits.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { LimitCheckResult, RuleTransition } from '../state/reading-evaluation.ts';

/** Alert state that is stored with a rule's condition state. The field names are part of the checkpoint format. */
export interface AlertLifecycleState {
  /** The condition holds, but the alert is suppressed by a mute, by maintenance or by the rule's schedule. */
  readonly held?: true | undefined;
  /** When maintenance cancelled the alert that is now held. */
  readonly pausedUs?: number | undefined;
  /** Condition state of each severity level, in the order of `rule.levels`. */
  readonly levels?: readonly HysteresisState[] | undefined;
  /** Times of the most recent raises, oldest first. Used to detect flapping. */
  readonly raises?: readonly number[] | undefined;
  /** Event time of the last published transition. */
  readonly toldUs?: number | undefined;
  /** Event time of the last transition that was suppressed and is still to be published. */
  readonly untoldUs?: number | undefined;
  /** Severity of the last published transition, if it differs from `rule.severity`. */
  readonly toldSeverity?: Severity | undefined;
}

interface Condition {
  readonly raised: boolean;
  readonly metrics?: HysteresisState['metrics'];
  readonly breach?: Breach | undefined;
}

/** In ascending order of severity. */
const SEVERITIES: readonly Severity[] = ['Unknown', 'Minor', 'Moderate', 'Severe', 'Extreme'];
const NOT_RAISED: HysteresisState = { raised: false, metrics: {} };

export const pausedUsOf = ({ raised, held, pausedUs }: Condition & AlertLifecycleState): number | undefined =>
  raised && held === true ? pausedUs : undefined;

/** Seconds that the condition must stay clear. A flapping alert must stay clear for the whole flapping window. */
export function effectiveClearDelayS(
  rule: Extract<DeviceRule, { readonly flapping?: unknown; readonly clear_after_s: number }>,
  { raises = [] }: AlertLifecycleState,
): number {
  const { flapping, clear_after_s: clearAfter } = rule;
  if (flapping === undefined || raises.length < flapping.raises) return clearAfter;
  return Math.max(clearAfter, flapping.within_s);
}

/**
 * The earliest time from `fromUs` on at which a measure can lead to a transition although it neither raises nor clears
 * the condition nor is stronger. Before that time it is enough to call `advanceAlertLifecycle` for the last of several measures.
 */
export function nextLifecycleCheckUs(
  rule: RuleWith<'hasLimit'>,
  device: string,
  { raised, held, toldUs, toldSeverity }: Condition & AlertLifecycleState,
  fromUs: number,
): number {
  if (rule.levels.length > 0) return fromUs;
  if (!raised) return Infinity;
  // One microsecond early, so that rounding cannot make either result late.
  if (held === true) return (nextRuleActiveTimeUs(rule, device, fromUs) ?? Infinity) - 1;
  if (toldUs === undefined || toldSeverity !== undefined) return fromUs;
  return toldUs + (rule.repeat_every_s ?? Infinity) * 1e6 - 1;
}

/** Returns the alert state after a measure has been evaluated, and the transition to publish, if any. */
export function advanceAlertLifecycle(
  rule: Exclude<DeviceRule, { readonly kind: 'absence' }>,
  device: string,
  before: Condition & AlertLifecycleState,
  after: Condition,
  measured: LimitCheckResult,
): { readonly alert: AlertLifecycleState; readonly transition?: RuleTransition | undefined } {
  const { measure, isStronger = false } = measured;
  const { timeUs } = measure;
  const wasPublished = before.raised && before.held !== true;
  const raises =
    rule.flapping === undefined
      ? undefined
      : nextRaises(rule.flapping, before.raises, !before.raised && after.raised, timeUs);
  const levels = nextLevels(rule, before, after, measured);
  const severity = severityOf(rule, levels);
  const { toldUs = timeUs, toldSeverity = rule.severity } = before;
  const pausedUs = pausedUsOf(before);
  if (!after.raised) {
    const isKnown = wasPublished || pausedUs !== undefined;
    const transition = isKnown
      ? buildTransition(rule, 'cleared', toldSeverity, measured, before, after, pausedUs)
      : undefined;
    return { alert: { raises, levels }, transition };
  }
  const published = { raises, levels, toldUs: timeUs, toldSeverity: severity === rule.severity ? undefined : severity };
  if (!wasPublished) {
    if (!isRuleScheduledAndUnmuted(rule, device, timeUs))
      return { alert: { held: true, raises, levels, untoldUs: timeUs, ...(pausedUs !== undefined && { pausedUs }) } };
    return {
      alert: published,
      transition: buildTransition(rule, 'raised', severity, measured, before, after, pausedUs),
    };
  }
  const isDue = rule.repeat_every_s !== undefined && timeUs - toldUs >= rule.repeat_every_s * 1e6;
  const hasUpdate = isStronger || isDue || severity !== toldSeverity;
  // A suppressed update is recorded in `untoldUs`, and published when the suppression ends.
  if (!hasUpdate || !isRuleScheduledAndUnmuted(rule, device, timeUs)) {
    const alert = { raises, levels, toldUs, toldSeverity: before.toldSeverity };
    return { alert: hasUpdate ? { ...alert, untoldUs: timeUs } : alert };
  }
  return { alert: published, transition: buildTransition(rule, 'updated', severity, measured, before, after) };
}

function buildTransition(
  rule: Exclude<DeviceRule, { readonly kind: 'absence' }>,
  kind: RuleTransition['kind'],
  severity: Severity,
  measured: LimitCheckResult,
  before: Condition,
  after: Condition,
  pausedUs?: number,
): RuleTransition {
  const { measure, burst } = measured;
  const transition = {
    kind,
    atUs: measure.timeUs,
    severity,
    evidence: evidenceOf(rule, kind, severity, measured, before, after),
    ...(kind === 'cleared' && { endReason: clearReasonOf(after, measure.metric) }),
  };
  if (pausedUs !== undefined) return { ...transition, pausedUs };
  return burst === undefined ? transition : { ...transition, burst };
}

function clearReasonOf({ metrics = {} }: Condition, name: string): EndReason {
  return ownProperty(metrics, name)?.isWithinByEdit === true ? 'limits_changed' : 'recovered';
}

/** Undefined for a kind without a limit. A measure that is computed from several metrics is named after the first. */
export function peakEvidenceOf(rule: DeviceRule, breach: Breach | undefined): Evidence['peak'] {
  if (breach === undefined || !hasTrait(rule, 'hasLimit')) return undefined;
  const metrics = namedMetricsOf(rule);
  const metric = rule.kind === 'formula' || rule.kind === 'deviation' ? metrics[0] : undefined;
  return { metric: metric ?? breach.metric, value: breach.peak.value, time_us: breach.peak.timeUs };
}

function nextRaises(
  { raises: maxRaises, within_s: withinS }: { readonly raises: number; readonly within_s: number },
  before: readonly number[] | undefined,
  isRaisedNow: boolean,
  timeUs: number,
): readonly number[] | undefined {
  // Flapping is determined at each raise and applies until the alert clears.
  if (!isRaisedNow) return before;
  return [...(before ?? []).filter((raisedUs) => timeUs - raisedUs <= withinS * 1e6), timeUs].slice(-maxRaises);
}

/** Each severity level has its own hysteresis state machine. */
function nextLevels(
  rule: DeviceRule,
  before: AlertLifecycleState,
  after: Condition,
  { measure, names }: LimitCheckResult,
): readonly HysteresisState[] | undefined {
  if (!('levels' in rule) || rule.levels.length === 0) return undefined;
  const { duration_s, clear_after_s, when } = rule;
  return rule.levels.map((level, index) => {
    const state = before.levels?.[index] ?? NOT_RAISED;
    const { raised, metrics } = advanceHysteresis({ when, duration_s, clear_after_s, ...level }, state, measure, names);
    // Levels reset when the alert clears, so that the next alert starts at the base severity.
    return { raised: raised && after.raised, metrics };
  });
}

/** The highest severity among the levels that are reached. */
function severityOf(rule: DeviceRule, levels: readonly HysteresisState[] | undefined): Severity {
  if (levels === undefined || !('levels' in rule)) return rule.severity;
  return rule.levels.reduce<Severity>(
    (worst, { severity }, index) =>
      levels[index]?.raised === true && SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(worst) ? severity : worst,
    rule.severity,
  );
}

function evidenceOf(
  rule: Exclude<DeviceRule, { readonly kind: 'absence' }>,
  kind: RuleTransition['kind'],
  severity: Severity,
  { measure, readings, computedValue }: LimitCheckResult,
  before: Condition,
  { breach }: Condition,
): Evidence {
  // Assigned field by field: spreading several objects is many times slower.
  const evidence: { -readonly [Field in keyof Omit<Evidence, 'readings'>]: Evidence[Field] } = {
    rule_version: rule.version,
  };
  if (rule.kind === 'geofence') evidence.zone = rule.zone;
  else evidence.limit = limitOf(rule, kind, severity, measure, before);
  if (computedValue !== undefined) evidence.measure = computedValue;
  const unit = ruleUnitOf(rule);
  if (unit !== undefined) evidence.unit = unit;
  const peak = peakEvidenceOf(rule, breach);
  if (peak !== undefined) evidence.peak = peak;
  if (kind === 'raised' && breach !== undefined) {
    evidence.since_us = Math.min(breach.sinceUs, measure.timeUs);
    if (hasTrait(rule, 'hasLimit')) evidence.side = sideOf(rule, breach.peak.value).side;
  }
  const compared = readings();
  if (rule.kind === 'formula') {
    evidence.formula = formulaEvidenceOf(rule, compared);
    if (Number.isNaN(measure.value)) evidence.formula.is_outdated = true;
    const sinceUs = kind === 'cleared' ? before.metrics?.[measure.metric]?.withinSinceUs : evidence.since_us;
    if (sinceUs !== undefined) evidence.formula.since_us = sinceUs;
  }
  return Object.assign(evidence, {
    readings: compared.map(({ device, metric, timeUs, value }) => ({ device, metric, time_us: timeUs, value })),
  });
}

/** The limit that was crossed: the clear limit, or the limit of the level with this severity. In a range, at the breached end. */
function limitOf(
  rule: RuleWith<'hasLimit'>,
  kind: RuleTransition['kind'],
  severity: Severity,
  measure: LimitCheckResult['measure'],
  before: Condition,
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
