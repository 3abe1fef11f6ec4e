import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { compileFormula, type CompiledFormula } from '../../../core/detection/formula/compile.ts';
import { explainMistake, type FormulaMistake, MAX_FORMULA_LENGTH } from '../../../core/detection/formula/mistakes.ts';
import { programOf } from '../../../core/detection/formula/program.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { unicodeStringArbitrary } from '../arbitraries/any-text.ts';
import { formulaArbitrary, type GeneratedFormula, HOST_NAMES, INPUT_NAMES } from '../arbitraries/formula-text.ts';
import { createFuzzTarget } from '../fuzz-target.ts';
import { evaluateReference, type FormulaTree, parseReference } from '../oracles/reference-formula.ts';

const RULE = { id: 'fuzzed', version: 1, severity: 'Minor', headline: 'Fuzzed', kind: 'formula' };
const LIMITS = { when: 'above', limit: 0.5, clear_limit: 0.5 };

const anyName = fc.oneof(fc.constantFrom(...INPUT_NAMES, ...HOST_NAMES), unicodeStringArbitrary({ maxLength: 3 }));
const anyValue = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom(0, 1) },
  { weight: 6, arbitrary: fc.integer({ min: -500, max: 1000 }).map((tenths) => tenths / 10) },
  fc.constantFrom(NaN, Infinity, -0, Number.MAX_VALUE),
  fc.double(),
);
const cases = fc.record({
  formula: formulaArbitrary,
  names: fc.oneof({ weight: 4, arbitrary: fc.constant(INPUT_NAMES) }, fc.uniqueArray(anyName, { maxLength: 9 })),
  values: fc.array(anyValue, { minLength: 9, maxLength: 9 }),
});

const SHARED_OBJECTS = [Object.prototype, Function.prototype, Array.prototype, Map.prototype, Object, Math];
const describeSharedObjects = () =>
  SHARED_OBJECTS.map((object) =>
    Reflect.ownKeys(object).map((key) => [key, Reflect.getOwnPropertyDescriptor(object, key)]),
  );
const UNPOLLUTED = describeSharedObjects();

export const formulaTarget = createFuzzTarget('formula', cases, ({ formula, names, values }) => {
  const { text, tree } = formula;
  const compiled = compileFormula(text, names);
  if (compiled.ok) {
    assert.ok(text.length <= MAX_FORMULA_LENGTH, 'the formula is too long');
    const inputs = new Map(names.map((name, index) => [name, values[index] ?? NaN]));
    checkResults(compiled.formula, tree ?? parseReference(text), inputs);
  } else {
    checkMistake(compiled.mistake, formula, names);
  }
  checkRule(text, names, compiled.ok);
  assert.deepEqual(describeSharedObjects(), UNPOLLUTED);
});

function checkMistake(mistake: FormulaMistake, { text, tree }: GeneratedFormula, names: readonly string[]): void {
  const { code, index } = mistake;
  // Only something that is missing can be at the end of the text.
  const lastIndex = code.startsWith('missing-') || code === 'no-input' ? text.length : text.length - 1;
  assert.ok(Number.isInteger(index) && index >= 0 && index <= lastIndex, `${code} is outside the text, at ${index}`);
  assert.ok(text.startsWith(mistake.text, index) || mistake.text.startsWith('U+'), `${code} quotes other text`);
  assert.match(explainMistake(mistake), /^at character \d+, \S.*; \S/s);
  if (tree === undefined || !INPUT_NAMES.every((name) => names.includes(name))) return;
  assert.equal(code, text.length > MAX_FORMULA_LENGTH ? 'too-long' : 'no-input', 'a valid formula is refused');
}

function checkResults(formula: CompiledFormula, tree: FormulaTree, inputs: ReadonlyMap<string, number>): void {
  const { names, isCondition, evaluate } = formula;
  assert.ok(names.length > 0 && names.every((name) => inputs.has(name)), `it reads ${names.join(', ')}`);
  const resultOf = (known: ReadonlyMap<string, number>): number => {
    const result = evaluate(names.map((name) => known.get(name) ?? NaN));
    assert.ok(Number.isFinite(result) || Number.isNaN(result), `the result is ${result}`);
    assert.ok(!isCondition || [0, 1, NaN].includes(result), `a condition is ${result}`);
    assert.equal(result, evaluateReference(tree, known));
    return result;
  };
  const result = resultOf(inputs);
  for (const name of names) {
    const without = resultOf(new Map([...inputs, [name, NaN]]));
    assert.ok(Number.isNaN(without) || without === result, `${result} becomes ${without} when ${name} is unknown`);
  }
}

/** A rule that passes its schema must run, and read only the metrics that it declares. */
function checkRule(formula: string, names: readonly string[], compiles: boolean): void {
  const inputs = Object.fromEntries(names.map((name, index) => [name, { metric: `m${index}` }]));
  const parsed = ruleSchema.safeParse({ ...RULE, ...LIMITS, formula, inputs });
  if (names === INPUT_NAMES) assert.equal(parsed.success, compiles, parsed.error?.message);
  if (!parsed.success) {
    for (const { path, message } of parsed.error.issues)
      assert.ok(['formula', 'inputs'].includes(String(path[0])) && message !== '', parsed.error.message);
    return;
  }
  assert.ok(compiles && parsed.data.kind === 'formula');
  assert.equal(Object.getPrototypeOf(parsed.data.inputs), Object.prototype);
  for (const { name, metric } of programOf(parsed.data).inputs) assert.equal(metric, `m${names.indexOf(name)}`);
}
