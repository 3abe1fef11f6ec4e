import { compileFormula } from '../detection/formula/compile.ts';
import type { Evidence } from './alert.ts';

/**
 * The result that the formula which raised an alert has for the inputs of a later transition, whose rule may have been
 * edited. NaN if that transition lacks an input which the result depends on.
 */
export function resultOfRaisingFormula({ formula }: Evidence, later: Evidence): number | undefined {
  if (formula === undefined || later.formula === undefined) return later.measure;
  const laterInputs = later.formula.inputs;
  // Evidence lists the inputs in the order in which the compiled formula takes them.
  const values = formula.inputs.map(
    ({ metric, unit }) => laterInputs.find((each) => each.metric === metric && each.unit === unit)?.value ?? NaN,
  );
  const compiled = compileFormula(
    formula.text,
    formula.inputs.map(({ name }) => name),
  );
  return compiled.ok ? compiled.formula.evaluate(values) : later.measure;
}
