/** Reads and edits the draft of a formula rule. This module must not use the DOM. */
import type { DeviceScopeSummary } from '../../../../contracts/api/device-scope.ts';
import { compileFormula } from '../../../../core/detection/formula/compile.ts';
import { FORMULA_CONSTANTS } from '../../../../core/detection/formula/operations.ts';
import { explainInvalidInputName } from '../../../../core/detection/rules/formula-rule.ts';
import { converterBetween } from '../../../../core/telemetry/unit-conversion.ts';
import { BOOLEAN_LIMIT } from '../../../../core/detection/rules/plan-limits.ts';
import { getAtPath, isRecord, withValueAtPath, type RuleDraft } from '../definition.ts';

type ScopeMetric = DeviceScopeSummary['metrics'][number];

/** The JSON editor can put anything into the draft. */
export function textAt(draft: unknown, path: string): string | undefined {
  const value = getAtPath(draft, path);
  return typeof value === 'string' ? value : undefined;
}

export const formulaOf = (draft: RuleDraft): string => textAt(draft, 'formula') ?? '';
export const inputsOf = ({ inputs }: RuleDraft): RuleDraft => (isRecord(inputs) ? inputs : {});
export const inputNamesOf = (draft: RuleDraft): readonly string[] => Object.keys(inputsOf(draft));
export const compileDraft = (draft: RuleDraft) => compileFormula(formulaOf(draft), inputNamesOf(draft));

/** The metrics that the formula reads; those of all inputs while it has a mistake. */
export function readMetricsOf(draft: RuleDraft): readonly string[] {
  const compiled = compileDraft(draft);
  const names = compiled.ok ? compiled.formula.names : inputNamesOf(draft);
  return names.flatMap((name) => textAt(draft, `inputs/${name}/metric`) ?? []).toSorted();
}

/** Undefined for other rule kinds, and while the formula has a mistake. */
export function resultTypeOf(draft: RuleDraft): 'condition' | 'number' | undefined {
  const compiled = draft['kind'] === 'formula' ? compileDraft(draft) : undefined;
  if (compiled?.ok !== true) return undefined;
  return compiled.formula.isCondition ? 'condition' : 'number';
}

/** A condition that is written as JSON may alert while it is false instead. */
export const alertsWhileTrue = (draft: RuleDraft): boolean => draft['when'] !== 'below' && Number(draft['limit']) < 1;

export const CONDITION_LIMITS: RuleDraft = { when: 'above', limit: BOOLEAN_LIMIT, clear_limit: BOOLEAN_LIMIT };
const LIMIT_NAMES = ['when', 'limit', 'clear_limit', 'or_below', 'levels', 'unit'];

/** Replaces the fields that depend on the result's type with those of another draft. */
export function withLimitsOf(draft: RuleDraft, source: RuleDraft): RuleDraft {
  return LIMIT_NAMES.reduce((next, name) => withValueAtPath(next, name, source[name]), draft);
}

/** Also matches numbers and calls whole, so that the `e` of `1e3` and the function `min` are not taken for inputs. */
const WORD = /\d[\p{L}\d_.]*|\p{L}[\p{L}\d_]*(?:\s*\()?/gu;

export function findNameProblem(draft: RuleDraft, name: string): 'invalid' | 'taken' | undefined {
  if (explainInvalidInputName(name) !== undefined || FORMULA_CONSTANTS.has(name)) return 'invalid';
  return inputNamesOf(draft).includes(name) ? 'taken' : undefined;
}

/** Renames an input in the formula too, and keeps the order of the inputs. */
export function withInputRenamed(draft: RuleDraft, from: string, to: string): RuleDraft {
  const rename = (name: string): string => (name === from ? to : name);
  const inputs = Object.entries(inputsOf(draft)).map(([name, input]) => [rename(name), input]);
  return { ...draft, formula: formulaOf(draft).replace(WORD, rename), inputs: Object.fromEntries(inputs) };
}

/** Leaves room for a number at the end. */
const MAX_SUGGESTED_NAME_LENGTH = 60;

function suggestName(draft: RuleDraft, metric: string): string {
  const plain = metric.replaceAll(/[.-]/g, '_').replace(/^(?=\d)/, 'x');
  const base = plain.slice(0, MAX_SUGGESTED_NAME_LENGTH);
  let name = base;
  for (let number = 2; findNameProblem(draft, name) !== undefined; number += 1) name = `${base}${number}`;
  return name;
}

/** The unit in which people read a metric: `cm`, although the values are stored in `m`. */
export const suggestUnit = ({ unit, display_unit: shown }: ScopeMetric): string | undefined =>
  shown ?? unit ?? undefined;

/** @param known undefined if no device has sent the metric */
export function withInputAdded(draft: RuleDraft, metric: string, known: ScopeMetric | undefined): RuleDraft {
  const input = withValueAtPath({ metric }, 'unit', known && suggestUnit(known));
  return withValueAtPath(draft, `inputs/${suggestName(draft, metric)}`, input);
}

/** An input that the formula reads keeps its name, and its unit if that fits, because the formula's numbers assume it. */
export function withInputMetric(draft: RuleDraft, name: string, metric: string, known?: ScopeMetric): RuleDraft {
  const isRead = formulaOf(draft).match(WORD)?.includes(name) === true;
  const unit = textAt(draft, `inputs/${name}/unit`);
  // A number without a unit is taken to be in the input's unit, and saving warns about that.
  const fits =
    unit !== undefined &&
    (known?.unit === null ? known.numeric : converterBetween(known?.unit ?? '', unit) !== undefined);
  let next = withValueAtPath(draft, `inputs/${name}/metric`, metric);
  if (known !== undefined && !(isRead && fits)) next = withValueAtPath(next, `inputs/${name}/unit`, suggestUnit(known));
  if (isRead) return next;
  return withInputRenamed(next, name, suggestName(withValueAtPath(next, `inputs/${name}`, undefined), metric));
}
