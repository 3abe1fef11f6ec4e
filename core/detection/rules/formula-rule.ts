import { z } from 'zod';
import { compileFormula } from '../formula/compile.ts';
import { explainMistake } from '../formula/mistakes.ts';
import { INPUT_NAME_PATTERN, RESERVED_NAMES } from '../formula/parse.ts';
import { classifyAgainstLimits, type HysteresisLimits } from '../state/hysteresis.ts';
import {
  conditionFields,
  deviceRuleFields,
  deviceScopeSchema,
  metricNameSchema,
  rangeFields,
  thresholdFields,
  unitSchema,
  withThresholdChecks,
} from './rule-parts.ts';

export const MAX_FORMULA_INPUTS = 8;
const MAX_NAME_LENGTH = 64;
export const MAX_UNIT_LENGTH = 16;

const inputSchema = z.strictObject({
  metric: metricNameSchema,
  /** The unit that the formula sees the value in. Defaults to the metric's primary SenML unit. */
  unit: unitSchema.optional(),
  /** The value is unknown once it is older than this. By default it holds until the next one. */
  max_age_s: z.number().min(1).max(2_592_000).optional(),
});

/** Compares the result of a formula over several metrics of one device with the limits. A condition is 1 or 0. */
export const formulaRuleSchema = withThresholdChecks(
  z.strictObject({
    kind: z.literal('formula'),
    ...deviceRuleFields,
    ...conditionFields,
    ...thresholdFields,
    ...rangeFields,
    emits: z.literal('alert').default('alert'),
    lateness_s: z.literal(0).default(0),
    scope: deviceScopeSchema.default({}),
    formula: z.string(),
    /** By the name that the formula uses. */
    inputs: z.record(z.string(), inputSchema),
    /** A label for the result and the limits. Nothing is converted to it. */
    unit: z
      .string()
      .min(1)
      .max(MAX_UNIT_LENGTH)
      .regex(/^\P{C}*$/u, 'it must be one line, without control characters')
      .optional(),
  }),
).superRefine((rule, context) => {
  const [path, message] = findProblem(rule) ?? [];
  if (path !== undefined) context.addIssue({ code: 'custom', path, message });
});

interface CheckedFields extends HysteresisLimits {
  readonly formula: string;
  readonly inputs: Readonly<Record<string, unknown>>;
}

function findProblem(rule: CheckedFields): readonly [path: string[], message: string] | undefined {
  const names = Object.keys(rule.inputs);
  if (names.length === 0) return [['inputs'], 'name at least one input, as in {"t": {"metric": "temperature"}}'];
  if (names.length > MAX_FORMULA_INPUTS) return [['inputs'], `a formula has at most ${MAX_FORMULA_INPUTS} inputs`];
  for (const name of names) {
    const problem = explainInvalidInputName(name);
    if (problem !== undefined) return [['inputs', name.slice(0, MAX_NAME_LENGTH + 1)], problem];
  }
  const compiled = compileFormula(rule.formula, names);
  if (!compiled.ok) return [['formula'], explainMistake(compiled.mistake)];
  if (!compiled.formula.isCondition || separatesTrueFromFalse(rule)) return undefined;
  return [['limit'], 'a condition is 1 or 0: to alert while it is true, write "above" with both limits at 0.5'];
}

/** Undefined if the name is valid. */
export function explainInvalidInputName(name: string): string | undefined {
  if (RESERVED_NAMES.includes(name.toLowerCase())) return `${name} is a reserved word: give the input another name`;
  if (name.length <= MAX_NAME_LENGTH && INPUT_NAME_PATTERN.test(name)) return undefined;
  return `the name of an input starts with a letter, and has at most ${MAX_NAME_LENGTH} letters, digits and _`;
}

/** Whether one outcome of a condition raises the alert, and the other clears it. */
function separatesTrueFromFalse(limits: HysteresisLimits): boolean {
  const sides = [classifyAgainstLimits(limits, 0), classifyAgainstLimits(limits, 1)];
  return sides.includes('beyond') && sides.includes('within');
}
