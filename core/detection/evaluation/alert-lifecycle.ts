/**
 * Turns a rule's condition into an alert: severity levels, mutes and schedules, repeats, and flapping. The rule kinds
 * only decide whether the condition holds; this part is the same for all of them.
 *
 *      condition holds ──▶ rule active? ──no──▶ suppressed, until the rule is active or the condition ends
 *                             │yes
 *                             ▼
 *                           raised ──▶ updated (severity, repeats) ──▶ cleared
 */
import type { Severity } from '../../alerts/alert.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import { nextRuleActiveTimeUs } from '../rules/next-active-time.ts';
import { pausedUsOf, type AlertLifecycleState } from '../state/alert-lifecycle-state.ts';
import { advanceHysteresis, ownProperty, type HysteresisState, type Mutable } from '../state/hysteresis.ts';
import type { LimitCheckResult, RuleTransition } from '../state/reading-evaluation.ts';
import { evidenceOf, type Condition, type ConditionStep } from './evidence.ts';

/** In ascending order of severity. */
const SEVERITIES: readonly Severity[] = ['Unknown', 'Minor', 'Moderate', 'Severe', 'Extreme'];
const NOT_RAISED: HysteresisState = { raised: false, metrics: {} };

/** Seconds that the condition must stay clear. A flapping alert must stay clear for the whole flapping window. */
export function effectiveClearDelayS(rule: ConditionRule, { raises = [] }: AlertLifecycleState): number {
  const { flapping, clear_after_s: clearAfter } = rule;
  if (flapping === undefined || raises.length < flapping.raises) return clearAfter;
  return Math.max(clearAfter, flapping.within_s);
}

export function withFlappingDelay<Rule extends ConditionRule>(rule: Rule, state: AlertLifecycleState): Rule {
  return rule.flapping === undefined ? rule : { ...rule, clear_after_s: effectiveClearDelayS(rule, state) };
}

/**
 * The earliest time from `fromUs` on at which a measure can lead to a transition although it neither raises nor clears
 * the condition nor is stronger. Before that time it is enough to call `advanceAlertLifecycle` for the last of several measures.
 */
export function nextLifecycleCheckUs(
  rule: ConditionRule,
  device: string,
  { raised, held, toldUs, toldSeverity }: Condition & AlertLifecycleState,
  fromUs: number,
): number {
  if ('levels' in rule && rule.levels.length > 0) return fromUs;
  if (!raised) return Infinity;
  // One microsecond early, so that rounding cannot make either result late.
  if (held === true) return (nextRuleActiveTimeUs(rule, device, fromUs) ?? Infinity) - 1;
  if (toldUs === undefined || toldSeverity !== undefined) return fromUs;
  return toldUs + (rule.repeat_every_s ?? Infinity) * 1e6 - 1;
}

/** Returns the alert state after a measure has been evaluated, and the transition to publish, if any. */
export function advanceAlertLifecycle(
  rule: ConditionRule,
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
      ? buildTransition(rule, 'cleared', toldSeverity, { before, after, measured }, pausedUs)
      : undefined;
    return { alert: { raises, levels }, transition };
  }
  const published = { raises, levels, toldUs: timeUs, toldSeverity: severity === rule.severity ? undefined : severity };
  if (!wasPublished) {
    if (!isRuleScheduledAndUnmuted(rule, device, timeUs))
      return { alert: { held: true, raises, levels, untoldUs: timeUs, ...(pausedUs !== undefined && { pausedUs }) } };
    return {
      alert: published,
      transition: buildTransition(rule, 'raised', severity, { before, after, measured }, pausedUs),
    };
  }
  const isDue = rule.repeat_every_s !== undefined && timeUs - toldUs >= rule.repeat_every_s * 1e6;
  const hasUpdate = isStronger || isDue || severity !== toldSeverity;
  // A suppressed update is recorded in `untoldUs`, and published when the suppression ends.
  if (!hasUpdate || !isRuleScheduledAndUnmuted(rule, device, timeUs)) {
    const alert = { raises, levels, toldUs, toldSeverity: before.toldSeverity };
    return { alert: hasUpdate ? { ...alert, untoldUs: timeUs } : alert };
  }
  return { alert: published, transition: buildTransition(rule, 'updated', severity, { before, after, measured }) };
}

function buildTransition(
  rule: ConditionRule,
  kind: RuleTransition['kind'],
  severity: Severity,
  step: ConditionStep,
  pausedUs?: number,
): RuleTransition {
  const { measure, burst } = step.measured;
  const evidence = evidenceOf(rule, kind, severity, step);
  const transition: Mutable<RuleTransition> = { kind, atUs: measure.timeUs, severity, evidence };
  if (kind === 'cleared') {
    const isByEdit = ownProperty(step.after.metrics ?? {}, measure.metric)?.isWithinByEdit === true;
    transition.endReason = isByEdit ? 'limits_changed' : 'recovered';
  }
  if (kind === 'raised' && step.before.raised && pausedUs === undefined) transition.wasHeld = true;
  if (pausedUs !== undefined) transition.pausedUs = pausedUs;
  else if (burst !== undefined) transition.burst = burst;
  return transition;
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
  rule: ConditionRule,
  before: AlertLifecycleState,
  after: Condition,
  { measure, names, skipsDuration }: LimitCheckResult,
): readonly HysteresisState[] | undefined {
  if (!('levels' in rule) || rule.levels.length === 0) return undefined;
  const { duration_s, clear_after_s, when } = rule;
  return rule.levels.map((level, index) => {
    const state = before.levels?.[index] ?? NOT_RAISED;
    const limits = { when, duration_s, clear_after_s, ...level };
    const { raised, metrics } = advanceHysteresis(limits, state, measure, names, skipsDuration);
    // Levels reset when the alert clears, so that the next alert starts at the base severity.
    return { raised: raised && after.raised, metrics };
  });
}

/** The highest severity among the levels that are reached. */
function severityOf(rule: ConditionRule, levels: readonly HysteresisState[] | undefined): Severity {
  if (levels === undefined || !('levels' in rule)) return rule.severity;
  return rule.levels.reduce<Severity>(
    (worst, { severity }, index) =>
      levels[index]?.raised === true && SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(worst) ? severity : worst,
    rule.severity,
  );
}
