/** Makes the states of a device's offline switches agree with the registry: see kinds/offline-switch.ts. */
import { isRemovedProbe } from '../kinds/absence-state.ts';
import { buildAbsenceTransition } from '../kinds/absence.ts';
import { isOffline, stoppedProbesOf } from '../kinds/offline-switch.ts';
import type { AbsenceRuleState } from '../kinds/rule-state.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import type { AbsenceRule } from '../rules/rule.ts';
import { cancelAndReset, statusOf } from './cancel-alerts.ts';
import type { CommitContext } from './commit.ts';
import { absenceStateOf } from './offline-message.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { withEvidence } from './take-over-alert.ts';
import { cancellation, type TimerCausedTransition } from './timer-caused-transition.ts';

/**
 * Call before other watches are ended.
 *
 * @param staleAfterUs the silence after which the device is stale
 */
export function reconcileOfflineSwitches(
  context: CommitContext,
  staleAfterUs: () => number,
): readonly TimerCausedTransition[] {
  const { tracker, target, rules } = context;
  const switches = rules.offlineSwitchesFor(target);
  const caused: TimerCausedTransition[] = [];
  for (const record of tracker.store.recordsOf(target.device)) {
    const rule = switches.find(({ id }) => id === record.rule);
    if (rule === undefined && isCounting(record)) caused.push(...handOver(context, record, switches));
  }
  for (const rule of switches) {
    const record = tracker.store.find(rule.id, target.device);
    const before = record && absenceStateOf(record);
    if (record === undefined || before?.heardUs === undefined) continue;
    const state = withStaleAfter(before, staleAfterUs());
    if (state !== before) tracker.save(record, rule, state);
    caused.push(...dropUnwatchedProbes(context, record, rule, state));
  }
  return caused;
}

/** Whether the record belongs to an offline switch that is timing the device's silence. */
const isCounting = (record: RuleStateRecord | undefined): boolean =>
  record !== undefined && absenceStateOf(record).staleAfterUs !== undefined;

/** A state from before the rule became a switch also has probes that are not silent. */
function withStaleAfter(state: AbsenceRuleState, staleAfterUs: number): AbsenceRuleState {
  if (state.staleAfterUs === staleAfterUs) return state;
  return { ...state, staleAfterUs, probes: state.probes?.filter(({ isSilent }) => isSilent) };
}

/** Ends a switch's watch. One that begins to apply continues its clock, and raises its alert before that is cancelled. */
function handOver(
  context: CommitContext,
  record: RuleStateRecord,
  switches: readonly AbsenceRule[],
): readonly TimerCausedTransition[] {
  const { tracker, target, rules, nowUs } = context;
  const { device } = target;
  const state = absenceStateOf(record);
  const old = rules.find(record.rule);
  // Whoever deletes a rule cancels its alerts.
  const cancelled = old === undefined ? [] : cancelAndReset(tracker, old, device, nowUs);
  tracker.reset(record, state);
  const rule = switches.find(({ id }) => !isCounting(tracker.store.find(id, device)));
  if (rule === undefined) return cancelled;

  const next = tracker.store.getOrCreate(rule.id, device);
  // The previous worker may have raised it after its last checkpoint.
  const wasRaised = absenceStateOf(next).raised;
  const atUs = Math.round(nowUs);
  const isHeld = state.held === true || !isRuleScheduledAndUnmuted(rule, device, atUs);
  const raised = state.raised || wasRaised;
  const held = raised && !wasRaised && isHeld ? true : undefined;
  const probes = stoppedProbesOf(state);
  const continued: AbsenceRuleState = {
    ...state,
    raised,
    held,
    pausedUs: undefined,
    toldUs: atUs,
    probes,
    isOffline: isOffline(state),
  };
  tracker.save(next, rule, continued);
  if (!raised || wasRaised || isHeld) return cancelled;
  const transition = buildAbsenceTransition(rule, device, 'raised', continued, atUs);
  const raise = { rule, device, transition, place: 0, dueUs: nowUs };
  if (old === undefined || statusOf(old, target) !== statusOf(rule, target)) return [raise, ...cancelled];
  return [
    withEvidence(raise, { replaces: old.id }),
    ...cancelled.map((each) => withEvidence(each, { replaced_by: rule.id }, 'replaced')),
  ];
}

/** An alert that names only values which no rule watches any more is cancelled. The device's clock goes on. */
function dropUnwatchedProbes(
  { tracker, target, rules, nowUs }: CommitContext,
  record: RuleStateRecord,
  rule: AbsenceRule,
  before: AbsenceRuleState,
): readonly TimerCausedTransition[] {
  const { device } = target;
  const known = stoppedProbesOf(before);
  const probes = known.filter(
    ({ metric }) => rules.rulesFor(metric, target).length > 0 && !isRemovedProbe(rule, device, metric),
  );
  if (probes.length === known.length) return [];
  const atUs = Math.round(nowUs);
  const isPublished = before.held !== true;
  if (probes.length === 0 && !isOffline(before)) {
    const ended = { raised: false, held: undefined, pausedUs: undefined, probes: undefined, toldUs: atUs };
    tracker.save(record, rule, { ...before, ...ended });
    return isPublished ? [cancellation(rule, record, 'unwatched', nowUs)] : [];
  }
  const state = { ...before, probes };
  tracker.save(record, rule, state);
  if (!isPublished || isOffline(state) || !isRuleScheduledAndUnmuted(rule, device, atUs)) return [];
  const transition = buildAbsenceTransition(rule, device, 'updated', state, atUs);
  // Its place is after that of a raise which took the alert over in the same step.
  return [{ rule, device, transition, place: 1, dueUs: nowUs }];
}
