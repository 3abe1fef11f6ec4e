/** Which inputs a device must have for a formula to alert on it. */
import { programOf } from '../formula/program.ts';
import { classifyAgainstLimits } from '../state/hysteresis.ts';
import type { FormulaRule } from './rule.ts';

/** An alternative, a choice or a negated group can be true while one of its operands is unknown. */
const TOLERATES_UNKNOWN = /\|\||\?|!\s*\(/;

/** Whether one unknown input is enough to keep the rule from raising an alert. */
export function needsEveryInput(rule: FormulaRule): boolean {
  if (TOLERATES_UNKNOWN.test(rule.formula)) return false;
  // With an unknown operand, `&&` can only be false.
  return !rule.formula.includes('&&') || (programOf(rule).isCondition && classifyAgainstLimits(rule, 0) !== 'beyond');
}

export const hasEveryInput = (rule: FormulaRule, sent: Pick<ReadonlySet<string>, 'has'>): boolean =>
  programOf(rule).metrics.every((metric) => sent.has(metric));
