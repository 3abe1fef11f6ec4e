import { isSameRuleState } from '../kinds/rule-state.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { commit, type CommitContext } from './commit.ts';
import { evaluatorOf, timerDueUs } from './evaluators.ts';
import type { TimerContext } from './rule-evaluator.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

/** A rule and device whose timer has fired. */
export interface ExpiredTimer {
  readonly rule: DeviceRule;
  readonly device: string;
}

/** How often a timer that waits for a backlog is looked at. A heartbeat that was read late ends the wait early. */
const RECHECK_US = 1e6;

/** Fires all timers of a rule and device that are due before `nowUs`, and sets the next one. */
export function fireTimers(
  context: TimerContext & CommitContext,
  { rule, device }: ExpiredTimer,
): readonly TimerCausedTransition[] {
  const { tracker, nowUs } = context;
  const record = tracker.store.find(rule.id, device);
  const evaluator = evaluatorOf(rule);
  const fired: TimerCausedTransition[] = [];
  while (record?.state !== undefined) {
    const before = record.state;
    const due = timerDueUs(rule, record, context);
    if (due === undefined) break;
    if (due >= nowUs || evaluator.awaitsBacklog(rule, record, before, context)) {
      tracker.setTimer(record, due >= nowUs ? due : nowUs + RECHECK_US);
      break;
    }
    const evaluation = evaluator.fireTimer(rule, record, before, due, context);
    const published = commit(context, record, rule, evaluation);
    const isUnchanged = evaluation.transitions.length === 0 && isSameRuleState(evaluation.state, before);
    if (isUnchanged && timerDueUs(rule, record, context) === due) {
      tracker.setTimer(record, undefined);
      break;
    }
    // Due times must not decrease, and transitions with the same due time need distinct ordinals.
    const dueUs = Math.max(evaluation.dueUs, fired.at(-1)?.dueUs ?? -Infinity);
    const first = fired.filter((each) => each.dueUs === dueUs).length;
    for (const { transition, place } of published)
      fired.push({ rule, device, transition, place: first + place, dueUs });
  }
  return fired;
}
