import type { UntestedFormula } from '../../../contracts/api/jobs.ts';
import { isDeviceInRuleScope, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { formulaOutcomeAt } from '../../../core/detection/formula/outcome.ts';
import { programOf } from '../../../core/detection/formula/program.ts';
import { heldInputsOf, newestOf, readingOf } from '../../../core/detection/kinds/formula.ts';
import { withExceptions, type Resolved } from '../../../core/detection/rules/exceptions.ts';
import type { FormulaRule, Rule } from '../../../core/detection/rules/rule.ts';
import type { HeldValue } from '../../../core/detection/series/series-store.ts';

/** Finds the formulas that never get all their inputs and a result in a backtest, where no alerts would prove nothing. */
export class UntestedFormulas {
  /** The fewest inputs that any device has lacked so far. */
  readonly #lacking = new Map<Resolved<FormulaRule>, UntestedFormula['inputs']>();

  constructor(rules: readonly Rule[]) {
    for (const rule of withExceptions(rules.filter((each) => each.kind === 'formula'))) {
      this.#lacking.set(
        rule,
        programOf(rule).inputs.map(({ name, metric }) => ({ name, metric, status: 'missing' })),
      );
    }
  }

  observe(device: RuleTargetDevice, held: readonly HeldValue[]): void {
    for (const [rule, fewest] of this.#lacking) {
      const program = programOf(rule);
      const newest = newestOf(heldInputsOf(program, held));
      if (newest === undefined || !isDeviceInRuleScope(rule, device)) continue;
      const { result, inputs } = formulaOutcomeAt(program, (metric) => readingOf(held, metric), newest.timeUs);
      const lacking = inputs.flatMap(({ input: { name, metric }, status }) =>
        status === 'known' ? [] : { name, metric, status },
      );
      if (lacking.length === 0 && result !== undefined) this.#lacking.delete(rule);
      else if (lacking.length <= fewest.length) this.#lacking.set(rule, lacking);
    }
  }

  /** The field of a backtest's result, which is absent unless a formula is untested. */
  toResult(): { readonly untested?: UntestedFormula[] } {
    return this.#lacking.size === 0
      ? {}
      : { untested: [...this.#lacking].map(([{ id }, inputs]) => ({ rule: id, inputs })) };
  }
}
