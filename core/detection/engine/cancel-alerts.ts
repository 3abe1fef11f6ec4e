import { leastSeriousStatus, type CapStatus, type EndReason } from '../../alerts/alert.ts';
import { withActivePeriodClosed } from '../late/late-reading-evaluator.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { withoutRetainedReadings } from '../state/end-runs.ts';
import { pendingOf, withPending } from '../kinds/formula.ts';
import type { RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import { isCondition, type ConditionRuleState } from '../kinds/rule-state.ts';
import { cancellation, type TimerCausedTransition } from './timer-caused-transition.ts';

/** The rule no longer applies to the device: resets its state and cancels its alert. */
export function cancelAndReset(
  tracker: RuleStateTracker,
  rule: DeviceRule,
  device: string,
  nowUs: number,
  endReason: EndReason = 'unwatched',
): readonly TimerCausedTransition[] {
  const record = tracker.store.find(rule.id, device);
  if (record === undefined) return [];
  const { raised = record.isRaisedWithoutState, held } = record.state ?? {};
  const isWithheld = record.late?.catchUp?.excursion !== undefined;
  const cancelled = cancellation(rule, record, endReason, nowUs);
  tracker.reset(record, rule);
  return raised && held !== true && !isWithheld ? [cancelled] : [];
}

/**
 * A test or exercise alert must not hide a real one once its device or rule has a more serious status. The
 * condition's duration is retained, so the held value or the next reading raises the new alert.
 */
export function cancelOutdated(
  tracker: RuleStateTracker,
  record: RuleStateRecord,
  rule: DeviceRule,
  target: RuleTargetDevice,
  nowUs: number,
): readonly TimerCausedTransition[] {
  const { state, late, raisedAs } = record;
  if (raisedAs === undefined || !isCondition(state) || rule.emits !== 'alert') return [];
  const status = statusOf(rule, target);
  const isPublished = state.held !== true && late?.catchUp?.excursion === undefined;
  if (!isPublished || leastSeriousStatus(status, raisedAs) === status) return [];
  const cancelled = cancellation(rule, record, 'unwatched', nowUs);
  const ended = { ...withPendingFrom(withoutRetainedReadings(state), nowUs), raised: false, breach: undefined };
  record.raisedAs = undefined;
  record.late = late && withActivePeriodClosed(late, ended);
  tracker.save(record, rule, ended);
  return [{ ...cancelled, transition: { ...cancelled.transition, status: raisedAs } }];
}

/** The alert log would take a raise that was due before the cancellation for a replay. */
function withPendingFrom(state: ConditionRuleState, nowUs: number): ConditionRuleState {
  const pending = pendingOf(state);
  return withPending(state, pending && { ...pending, dueUs: Math.max(pending.dueUs, nowUs) });
}

export const statusOf = (rule: DeviceRule, { status = 'Actual' }: RuleTargetDevice): CapStatus =>
  leastSeriousStatus(rule.status, status);
