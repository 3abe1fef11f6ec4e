/**
 * When one rule replaces another during an excursion, the new alert is raised at once, whatever its duration, and before
 * the old one is cancelled. A siren that sounds for any active alert therefore stays on.
 */
import { ruleUnitOf } from '../rules/rule-unit.ts';
import { convertPeak } from '../state/breach.ts';
import { statusOf } from './cancel-alerts.ts';
import { commit, type CommitContext } from './commit.ts';
import { recordAlertedPeriods } from './evaluate-record.ts';
import type { RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { toOrderedTransition } from '../kinds/rule-state.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';
import { fireRuleTimer, type RuleWithTimers } from '../evaluation/timers.ts';
import type { Evidence } from '../../alerts/alert.ts';
import type { StartedRun } from '../evaluation/compare-held-values.ts';
import type { EndedBreach } from './end-watches.ts';

export interface EndedAlert {
  readonly cancellation: TimerCausedTransition;
  readonly breaches: readonly EndedBreach[];
  /** The rule whose wider limit the series has moved to. */
  readonly allowedBy: string | undefined;
}

export interface Successor extends StartedRun {
  readonly rule: RuleWithTimers;
  readonly record: RuleStateRecord;
}

/** Returns the raises of the successors, followed by the cancellations. */
export function takeOverAlerts(
  context: CommitContext,
  ended: readonly EndedAlert[],
  successors: readonly Successor[],
): readonly TimerCausedTransition[] {
  const raises: TimerCausedTransition[] = [];
  const cancellations = ended.map((alert) => {
    const { cancellation, allowedBy } = alert;
    const next = successorOf(alert, successors, context.target);
    if (next === undefined)
      return allowedBy ? withEvidence(cancellation, { allowed_by: allowedBy }, 'limits_changed') : cancellation;
    for (const raise of raiseNow(context, next, alert)) {
      raises.push(withEvidence(raise, { replaces: cancellation.rule.id }));
    }
    // A successor that is muted takes nothing over.
    const isRaised = raises.some(({ rule }) => rule.id === next.rule.id);
    return isRaised ? withEvidence(cancellation, { replaced_by: next.rule.id }, 'replaced') : cancellation;
  });
  // A rule has one alert per device, so one that has moved to another series ends its old alert first.
  const moved = cancellations.filter(({ rule }) => raises.some((raise) => raise.rule.id === rule.id));
  return [...moved, ...raises, ...cancellations.filter((each) => !moved.includes(each))];
}

/** Of the new runs on the same series and side, prefers one of the same severity, and then the one that is due first. */
function successorOf(
  { cancellation: { rule: old }, breaches }: EndedAlert,
  successors: readonly Successor[],
  target: RuleTargetDevice,
): Successor | undefined {
  const isUnlike = ({ rule }: Successor): number => Number(rule.severity !== old.severity);
  return successors
    .filter(
      ({ rule }) => old.emits === 'alert' && rule.id !== old.id && statusOf(rule, target) === statusOf(old, target),
    )
    .filter(({ metric, side }) => breaches.some((breach) => breach.metric === metric && breach.side === side))
    .toSorted(
      (a, b) =>
        isUnlike(a) - isUnlike(b) || a.rule.duration_s - b.rule.duration_s || a.rule.id.localeCompare(b.rule.id),
    )[0];
}

/** The new alert keeps the start and the peak of the ended one. */
function raiseNow(
  context: CommitContext,
  { rule, record, metric, unit, atUs }: Successor,
  { breaches }: EndedAlert,
): readonly TimerCausedTransition[] {
  const { device, state: before } = record;
  if (before?.kind !== rule.kind || before.raised) return [];
  const { ofAlert, unit: endedUnit = unit } = breaches.find((each) => each.metric === metric) ?? {};
  const breach = ofAlert && { ...ofAlert, peak: convertPeak(ofAlert.peak, endedUnit, ruleUnitOf(rule) ?? unit) };
  const { state, transitions } = fireRuleTimer(rule, device, before, atUs, { breach });
  const fired = { state, transitions: transitions.map(toOrderedTransition) };
  const published = commit(context, record, rule, recordAlertedPeriods(rule, record, fired, context.tracker.past));
  return published.map((each) => ({ rule, device, ...each, dueUs: context.nowUs }));
}

export function withEvidence(
  caused: TimerCausedTransition,
  added: Partial<Evidence>,
  endReason = caused.transition.endReason,
): TimerCausedTransition {
  const { transition } = caused;
  return { ...caused, transition: { ...transition, endReason, evidence: { ...transition.evidence, ...added } } };
}
