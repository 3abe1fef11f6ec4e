import { compileFormula } from '../detection/formula/compile.ts';
import { converterBetween } from '../telemetry/unit-conversion.ts';
import type { Evidence } from './alert.ts';

/**
 * The result that the formula which raised an alert has for the inputs of a later transition, whose rule may have been
 * edited. NaN if that transition lacks an input which the result depends on.
 */
export function resultOfRaisingFormula({ formula }: Evidence, later: Evidence): number | undefined {
  if (formula === undefined || later.formula === undefined) return later.measure;
  const laterInputs = later.formula.inputs;
  // Evidence lists the inputs in the order in which the compiled formula takes them.
  const values = formula.inputs.map(({ metric, unit }) => {
    const input = laterInputs.find((each) => each.metric === metric);
    const value = input?.value ?? NaN;
    if (unit === undefined || input?.unit === undefined) return value;
    return converterBetween(input.unit, unit)?.convert(value) ?? NaN;
  });
  const compiled = compileFormula(
    formula.text,
    formula.inputs.map(({ name }) => name),
  );
  return compiled.ok ? compiled.formula.evaluate(values) : later.measure;
}
