import type { FormulaRule } from '../rules/rule.ts';
import { compileFormula, type CompiledFormula } from './compile.ts';

export interface FormulaInput {
  readonly name: string;
  readonly metric: string;
  /** The unit that the formula sees the value in. By default, the one that the metric is stored in. */
  readonly unit: string | undefined;
  /** A value is unknown once it is older. Infinity if it holds until the next one. */
  readonly maxAgeUs: number;
}

/** A rule's formula, ready to run. Inputs that the formula does not read are left out. */
export interface FormulaProgram extends Omit<CompiledFormula, 'names'> {
  readonly text: string;
  /** In order of appearance. */
  readonly inputs: readonly FormulaInput[];
  /** The distinct metrics of the inputs. */
  readonly metrics: readonly string[];
}

type FormulaFields = Pick<FormulaRule, 'formula' | 'inputs'>;

/** By `inputs`, which the copies of a rule share. */
const programs = new WeakMap<FormulaFields['inputs'], FormulaProgram>();

/** @param rule must have passed its schema, which compiles the formula too */
export function programOf(rule: FormulaFields): FormulaProgram {
  const known = programs.get(rule.inputs);
  if (known?.text === rule.formula) return known;
  const program = buildProgram(rule);
  programs.set(rule.inputs, program);
  return program;
}

function buildProgram({ formula: text, inputs: declared }: FormulaFields): FormulaProgram {
  const compiled = compileFormula(text, Object.keys(declared));
  if (!compiled.ok) throw new Error(`a formula that was not validated has the mistake ${compiled.mistake.code}`);
  const { names, isCondition, evaluate } = compiled.formula;
  const inputs = Object.entries(declared)
    .filter(([name]) => names.includes(name))
    .sort(([a], [b]) => names.indexOf(a) - names.indexOf(b))
    .map(([name, { metric, unit, max_age_s: maxAgeS = Infinity }]) => {
      return { name, metric, unit, maxAgeUs: Math.round(maxAgeS * 1e6) };
    });
  return { text, inputs, metrics: [...new Set(inputs.map(({ metric }) => metric))], isCondition, evaluate };
}
