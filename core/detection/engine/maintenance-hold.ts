import { withActivePeriodClosed } from '../late/late-reading-evaluator.ts';
import type { MaintenanceWindow } from '../rules/maintenance.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { cancelAndReset } from './cancel-alerts.ts';
import { evaluatorOf } from './evaluators.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { RuleIndex } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import type { RuleState } from '../kinds/rule-state.ts';
import { cancellation, type TimerCausedTransition } from './timer-caused-transition.ts';

/** Cancels the alerts of a device in maintenance. Their conditions are retained, and raised at its end if they hold. */
export function suspendForMaintenance(
  tracker: RuleStateTracker,
  device: string,
  rules: RuleIndex,
  nowUs: number,
): readonly TimerCausedTransition[] {
  const raised = tracker.raised.get(device);
  const window = raised && rules.maintenanceOf(device, nowUs);
  if (raised === undefined || window === undefined) return [];
  return [...raised].flatMap((record) => {
    const rule = rules.find(record.rule);
    if (rule === undefined || record.state?.held === true || record.late?.catchUp?.excursion !== undefined) return [];
    if (record.state === undefined) return cancelAndReset(tracker, rule, device, nowUs, 'maintenance');
    const pausedUs = rule.emits === 'alert' ? Math.round(nowUs) : undefined;
    hold(tracker, record, rule, { ...record.state, pausedUs }, window);
    const cancelled = cancellation(rule, record, 'maintenance', nowUs);
    return [{ ...cancelled, transition: { ...cancelled.transition, pausedUs } }];
  });
}

/** Returns the transitions to publish live. The recovery of an alert that maintenance cancelled becomes a past alert. */
export function applyMaintenance<T extends { readonly transition: RuleTransition }>(
  tracker: RuleStateTracker,
  record: RuleStateRecord,
  rule: DeviceRule,
  rules: RuleIndex,
  nowUs: number,
  all: readonly T[],
): readonly T[] {
  const transitions = all.filter(({ transition }) => {
    const { kind, pausedUs: sinceUs } = transition;
    if (kind !== 'cleared' || sinceUs === undefined) return true;
    const cleared = { ...transition, atUs: Math.max(sinceUs, transition.atUs) };
    const raised = { ...transition, kind: 'raised', atUs: sinceUs, endReason: undefined } as const;
    tracker.past.push({ rule, device: record.device, sinceUs, raised, cleared });
    return false;
  });
  const window = rules.maintenanceOf(record.device, nowUs);
  if (window === undefined) return transitions;
  // Rules compare maintenance with reading times, so a backlog or a slow clock could raise an alert dated before it.
  const first = transitions.findIndex(({ transition: { kind, atUs } }) => kind === 'raised' && atUs < window.fromUs);
  if (first === -1) return transitions;
  const pausedUs = transitions[first]?.transition.pausedUs;
  if (record.state?.raised === true) hold(tracker, record, rule, { ...record.state, pausedUs }, window);
  return transitions.slice(0, first);
}

function hold(
  tracker: RuleStateTracker,
  record: RuleStateRecord,
  rule: DeviceRule,
  state: RuleState,
  { fromUs }: MaintenanceWindow,
): void {
  const held = evaluatorOf(state).suspend(state, fromUs);
  record.late = record.late && withActivePeriodClosed(record.late, held);
  tracker.save(record, rule, held);
}
