/**
 * Advances a rule's state without a reading: by a timer, or because the device's clock was set back.
 */
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import {
  NO_TRANSITIONS,
  toOrderedTransition,
  type ConditionRuleEvaluation,
  type ConditionRuleState,
  type EvaluationContext,
} from '../kinds/rule-state.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import { flushReorderBuffer, reorderFlushDueUs } from '../state/reorder-buffer.ts';
import { resetReadingOrder } from './clock-correction.ts';
import { evaluateReleasedReadings, reorderDelayUs } from './evaluate.ts';
import { fireStepTimer, isSteppedRate, nextStepTimer, type StepTimer } from './rate-timer.ts';
import {
  ARRIVAL_GRACE_US,
  fireDueTimers,
  fireRuleTimer,
  hasTimers,
  nextRuleTimer,
  type ReadingWatermarkFn,
  type RuleTimer,
  type RuleWithTimers,
} from './timers.ts';

/** When the state's next timer is due, Unix microseconds by the server's clock. */
export function nextTimerDueUs(rule: ConditionRule, device: string, state: ConditionRuleState): number | undefined {
  const flushUs = reorderFlushDueUs(state, reorderDelayUs(rule));
  const timer = heldValueTimerOf(rule, device, state);
  return timer === undefined || (flushUs !== undefined && flushUs < timer.dueUs) ? flushUs : timer.dueUs;
}

/** The next timer that assumes that no value has changed since its last reading. */
export function heldValueTimerOf(
  rule: ConditionRule,
  device: string,
  state: ConditionRuleState,
): RuleTimer | undefined {
  return hasTimers(rule) ? nextTimerOf(rule, device, state) : stepTimerOf(rule, device, state);
}

/** The result of a timer, with the time at which it was due (Unix microseconds by the server's clock). */
interface TimerEvaluation extends ConditionRuleEvaluation {
  readonly dueUs: number;
}

/**
 * Fires the state's next timer.
 *
 * @param atUs when the timer was due
 * @param nowUs time up to which no further reading has arrived
 */
export function evaluateTimer(
  rule: ConditionRule,
  before: ConditionRuleState,
  device: string,
  atUs: number,
  nowUs: number,
  areaOf: EvaluationContext['areaOf'],
): TimerEvaluation {
  const flushUs = reorderFlushDueUs(before, reorderDelayUs(rule)) ?? Infinity;
  if (hasTimers(rule)) {
    const untilUs = Math.min(nowUs, flushUs);
    const timer = nextTimerOf(rule, device, before, ({ timeUs, countsUs }) => timeUs + untilUs - countsUs);
    if (timer !== undefined && timer.dueUs <= flushUs) {
      const { state, transitions } = fireRuleTimer(rule, device, before, timer.atUs);
      return { state, transitions: transitions.map(toOrderedTransition), dueUs: timer.dueUs };
    }
  }
  if (isSteppedRate(rule)) {
    const timer = stepTimerOf(rule, device, before, ({ timeUs, countsUs }) => timeUs + nowUs - countsUs);
    if (timer !== undefined && timer.dueUs <= flushUs) {
      const { state, transitions } = fireStepTimer(rule, device, before, timer);
      return { state, transitions: transitions.map(toOrderedTransition), dueUs: timer.dueUs };
    }
  }
  return {
    ...evaluateReleasedReadings(rule, before, flushReorderBuffer(before, device), { arrivedUs: atUs, areaOf }),
    dueUs: atUs,
  };
}

/** Fires the timers that fall due before `untilUs` (device clock), assuming that the last readings still hold. */
export function fireTimersUntil(
  rule: ConditionRule,
  device: string,
  before: ConditionRuleState,
  untilUs: number,
): ConditionRuleEvaluation {
  if (!hasTimers(rule)) return { state: before, transitions: NO_TRANSITIONS };
  const { state, transitions } = fireDueTimers(rule, device, before, untilUs);
  return { state, transitions: transitions.map(toOrderedTransition) };
}

/** Handles a device clock that was set back: flushes the reorder buffer, then resets ordering and durations. */
export function resetAfterClockStep(
  rule: ConditionRule,
  device: string,
  before: ConditionRuleState,
  atUs: number,
  context: EvaluationContext,
): ConditionRuleEvaluation {
  const { state, transitions } = evaluateReleasedReadings(rule, before, flushReorderBuffer(before, device), context);
  return { state: resetReadingOrder(state, atUs, context.arrivedUs), transitions };
}

/** The next timer of a stepped rate, unless a buffered reading precedes it. Triggers change only with a reading. */
function stepTimerOf(
  rule: ConditionRule,
  device: string,
  state: ConditionRuleState,
  reached?: ReadingWatermarkFn,
): StepTimer | undefined {
  if (!isSteppedRate(rule) || rule.emits === 'trigger' || state.unit !== ruleUnitOf(rule)) return undefined;
  const untilUs = state.waiting?.[0]?.timeUs ?? Infinity;
  const timer = nextStepTimer(rule, device, state, reached && ((last) => Math.min(reached(last), untilUs)));
  return timer !== undefined && timer.atUs < untilUs ? timer : undefined;
}

/** The next timer, unless a buffered reading precedes it. */
function nextTimerOf(
  rule: RuleWithTimers,
  device: string,
  state: ConditionRuleState,
  reached?: ReadingWatermarkFn,
): RuleTimer | undefined {
  if (state.unit !== ruleUnitOf(rule)) return undefined;
  const untilUs = (state.waiting?.[0]?.timeUs ?? Infinity) - ARRIVAL_GRACE_US;
  const timer = nextRuleTimer(rule, device, state, reached && ((last) => Math.min(reached(last), untilUs)));
  return timer !== undefined && timer.atUs < untilUs ? timer : undefined;
}
