import type { RuleState } from '../kinds/rule-state.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { ABSENCE_EVALUATOR } from './absence-evaluator.ts';
import { CONDITION_EVALUATOR } from './condition-evaluator.ts';
import { FORMULA_EVALUATOR } from './formula-evaluator.ts';
import type { RuleEvaluator, TimerContext } from './rule-evaluator.ts';
import type { RuleStateRecord } from './rule-state-store.ts';

type AnyEvaluator = RuleEvaluator<DeviceRule, RuleState>;

const EVALUATORS: Readonly<Record<DeviceRule['kind'], AnyEvaluator>> = {
  threshold: CONDITION_EVALUATOR,
  rate: CONDITION_EVALUATOR,
  deviation: CONDITION_EVALUATOR,
  geofence: CONDITION_EVALUATOR,
  formula: FORMULA_EVALUATOR,
  absence: ABSENCE_EVALUATOR,
};

/** The evaluator of a rule or of a state. Pass it only rules and states of that kind, which the compiler cannot check. */
export const evaluatorOf = ({ kind }: Pick<DeviceRule, 'kind'>): AnyEvaluator => EVALUATORS[kind];

/** When the record's next timer is due, by the log's clock. A state from before the rule changed its kind has none. */
export function timerDueUs(rule: DeviceRule, record: RuleStateRecord, context?: TimerContext): number | undefined {
  const { state } = record;
  return state?.kind === rule.kind ? evaluatorOf(rule).dueUs(rule, record, state, context) : undefined;
}
