/** Evaluates the rules that compare a measure with limits: see kinds/condition-kind.ts. */
import { heldValueTimerOf, nextTimerDueUs } from '../evaluation/evaluate-timer.ts';
import { reorderDelayUs } from '../evaluation/evaluate.ts';
import { isKnownAt } from '../evaluation/known-until.ts';
import { kindOf, type ConditionRule } from '../kinds/condition-kinds.ts';
import { newestOf } from '../kinds/formula.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import { lateTimerDueUs } from '../late/late-reading-evaluator.ts';
import { hasTrait } from '../rules/rule-kinds.ts';
import { mapMetrics } from '../state/hysteresis.ts';
import { rewindOptionalUs, rewindUs } from './backward-step.ts';
import { evaluateMessage } from './evaluate-message.ts';
import { fireRecordTimer } from './evaluate-record.ts';
import type { RuleEvaluator } from './rule-evaluator.ts';

export const CONDITION_EVALUATOR: RuleEvaluator<ConditionRule, ConditionRuleState> = {
  evaluateMessage,

  dueUs(rule, { device, late }, state) {
    if (late === undefined || rule.emits !== 'alert') return nextTimerDueUs(rule, device, state);
    return lateTimerDueUs(rule, device, state, late);
  },

  awaitsBacklog(rule, { device, late }, state, { series, downtime, nowUs }) {
    // The next timer then ends the wait for an upload or for unordered readings.
    if (late?.catchUp !== undefined || state.waiting !== undefined) return false;
    const timer = heldValueTimerOf(rule, device, state);
    if (timer?.metric === undefined || timer.dueUs >= nowUs) return false;
    const inputs = kindOf(rule).inputsOf(rule);
    const sources = inputs.includes(timer.metric) ? [timer.metric] : inputs;
    const held = newestOf(sources.flatMap((metric) => series.valueOf(device, metric) ?? []));
    return !isKnownAt(downtime, held, timer, nowUs);
  },

  fireTimer: fireRecordTimer,

  rewind(rule, state, step) {
    // The timers of a buffered reading start this long after its arrival.
    const reorderUs = Math.round(reorderDelayUs(rule));
    const metrics = mapMetrics(state, (metric) => {
      const { lasting } = metric;
      if (lasting === undefined) return metric;
      const countsUs = rewindUs(lasting.countsUs - reorderUs, step) + reorderUs;
      return { ...metric, lasting: { ...lasting, countsUs, dueFromUs: rewindOptionalUs(lasting.dueFromUs, step) } };
    });
    return { ...state, metrics, arrivedUs: rewindOptionalUs(state.arrivedUs, step) };
  },

  suspend: (state, fromUs) => ({ ...state, held: true, untoldUs: fromUs, toldUs: undefined, toldSeverity: undefined }),

  // Release 0.5.0 keeps such a state for a device that has left the scope.
  isAbandoned: (_rule, state) => state.held === true && state.untoldUs === undefined && hasTrait(state, 'holdsMeasure'),
};
