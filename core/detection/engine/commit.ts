import { isCondition, type RuleState } from '../kinds/rule-state.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { withCalibrationAsReason } from './calibrated-end.ts';
import { statusOf } from './cancel-alerts.ts';
import { applyMaintenance } from './maintenance-hold.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';

export interface CommitContext {
  readonly tracker: RuleStateTracker;
  readonly target: RuleTargetDevice;
  readonly rules: RuleIndex;
  /** By the log's clock. */
  readonly nowUs: number;
}

/**
 * The step that ends every evaluation, whether of a message, a timer, a clock step or a handover. Saves the state, and
 * returns the transitions to publish live.
 */
export function commit<Caused extends { readonly transition: RuleTransition }>(
  { tracker, target, rules, nowUs }: CommitContext,
  record: RuleStateRecord,
  rule: DeviceRule,
  { state, transitions }: { readonly state: RuleState; readonly transitions: readonly Caused[] },
): readonly Caused[] {
  tracker.save(record, rule, state);
  if (transitions.some(isRaise) && rule.emits === 'alert' && isCondition(rule)) {
    // Lets a test alert be cancelled once its status is outdated.
    const status = statusOf(rule, target);
    record.raisedAs = status === 'Actual' ? undefined : status;
  }
  const live =
    transitions.length === 0 ? transitions : applyMaintenance(tracker, record, rule, rules, nowUs, transitions);
  if (target.calibrations === undefined || target.calibrations.length === 0) return live;
  for (const [index, past] of tracker.past.entries()) {
    if (past.rule === rule && past.device === target.device)
      tracker.past[index] = { ...past, cleared: withCalibrationAsReason(rule, target, past.cleared) };
  }
  return live.map((each) => ({ ...each, transition: withCalibrationAsReason(rule, target, each.transition) }));
}

const isRaise = ({ transition }: { readonly transition: RuleTransition }): boolean => transition.kind === 'raised';
