/** Absence has no measure and no order of readings: see kinds/absence.ts. */
import { namesOnlyRemovedProbes, type PostponeDeadline } from '../kinds/absence-state.ts';
import { absenceDueUs, evaluateAbsence, fireAbsenceTimer } from '../kinds/absence.ts';
import { NO_TRANSITIONS, toTransitionList, type AbsenceRuleState } from '../kinds/rule-state.ts';
import { isOfflineSwitch } from '../rules/rule-metrics.ts';
import type { AbsenceRule } from '../rules/rule.ts';
import { acceptsReadingAge } from '../state/reading-age.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { rewindOptionalUs, rewindUs } from './backward-step.ts';
import {
  withTransitions,
  type RuleEvaluator,
  type TimerContext,
  type TransitionWithReadingIndex,
} from './rule-evaluator.ts';
import { selectReadings } from './select-readings.ts';

export const ABSENCE_EVALUATOR: RuleEvaluator<AbsenceRule, AbsenceRuleState> = {
  evaluateMessage(rule, _record, before, message, { arrivedUs, ageOf, skips }) {
    const readings = selectReadings(rule.scope.metrics, message);
    const age = ageOf(readings.newestUs);
    let state = before;
    let transitions: readonly TransitionWithReadingIndex[] = NO_TRANSITIONS;
    if (age !== undefined && !acceptsReadingAge(rule, age)) {
      for (let index = 0; index < readings.length; index += 1) skips?.skip(rule.id, 'late', readings.metricAt(index));
      return { state, transitions };
    }
    const hasProbes = rule.per_metric === true && rule.scope.metrics.length > 1;
    for (let index = 0; index < readings.length; index += 1) {
      const isLast = !state.raised && !hasProbes;
      const after = evaluateAbsence(rule, state, readings.at(isLast ? firstOfNewest(readings) : index), arrivedUs);
      const caused = { transitions: toTransitionList(after.transition) };
      state = after.state;
      transitions = withTransitions(transitions, rule, caused, readings.ranks[index] ?? 0);
      if (isLast) break;
    }
    return { state, transitions };
  },

  dueUs: (rule, { device }, state, context) => absenceDueUs(rule, device, state, context && postponeByOutages(context)),

  awaitsBacklog: () => false,

  fireTimer(rule, { device }, before, dueUs, context) {
    const { state, transition } = fireAbsenceTimer(
      rule,
      device,
      before,
      dueUs,
      context.nowUs,
      postponeByOutages(context),
    );
    return { state, transitions: toTransitionList(transition), dueUs: transition?.atUs ?? dueUs };
  },

  rewind(_rule, state, step) {
    const probes = state.probes?.map((probe) => ({ ...probe, heardUs: rewindUs(probe.heardUs, step) }));
    return {
      ...state,
      ...(probes && { probes }),
      heardUs: rewindOptionalUs(state.heardUs, step),
      lastSeenUs: rewindOptionalUs(state.lastSeenUs, step),
      resumedUs: rewindOptionalUs(state.resumedUs, step),
      toldUs: rewindOptionalUs(state.toldUs, step),
    };
  },

  suspend: (state, fromUs) => ({ ...state, held: true, toldUs: fromUs }),

  isAbandoned(rule, state, { device, metrics }) {
    if (rule.kind !== state.kind || isOfflineSwitch(rule)) return false;
    if (namesOnlyRemovedProbes(rule, device, state)) return true;
    if (metrics === undefined || state.heardUs === undefined) return false;
    return !rule.scope.metrics.some((metric) => metric === state.last?.metric || metrics.has(metric));
  },
};

function postponeByOutages({ downtime, nowUs }: TimerContext): PostponeDeadline {
  return (heardUs, deadlineUs) => downtime.extend(heardUs, deadlineUs, nowUs);
}

/** Index of the first reading with the newest time. Unless an alert is active or `per_metric` is set, no other matters. */
function firstOfNewest({ length, timesUs }: ReadingColumns): number {
  let index = length - 1;
  while (index > 0 && timesUs[index - 1] === timesUs[index]) index -= 1;
  return index;
}
