import * as fc from 'fast-check';
import { MAX_FORMULA_LENGTH } from '../../../core/detection/formula/mistakes.ts';
import { type FormulaTree, OF_ONE_VALUE, PRECEDENCE } from '../oracles/reference-formula.ts';
import { unicodeStringArbitrary } from './any-text.ts';

/** The inputs that valid formulas read. They include properties of every object, and the name of a function. */
export const INPUT_NAMES = ['t', 'flow_2', 'presión', '温度', '𝑥', 'constructor', 'toString', 'max'];
export const HOST_NAMES = [
  ...Object.getOwnPropertyNames(Object.prototype),
  ...'prototype length globalThis process Math Function eval this null undefined NaN Infinity'.split(' '),
];
const CONSTANTS = ['0', '1', '2', '10', '0.1', '0.3', '2.5', '7.', '1e3', '1E-7', '1e+308', '5e-324', 'pi'];

const words = (texts: readonly string[]): fc.Arbitrary<FormulaTree> =>
  fc.constantFrom(...texts).map((text) => ({ kind: 'word', text }));

const unary = (operators: readonly string[], operand: fc.Arbitrary<FormulaTree>): fc.Arbitrary<FormulaTree> =>
  fc.record({ kind: fc.constant('unary'), operator: fc.constantFrom(...operators), operand });

const binary = (operators: readonly string[], side: fc.Arbitrary<FormulaTree>): fc.Arbitrary<FormulaTree> =>
  fc.record({ kind: fc.constant('binary'), operator: fc.constantFrom(...operators), left: side, right: side });

const choice = (test: fc.Arbitrary<FormulaTree>, branch: fc.Arbitrary<FormulaTree>): fc.Arbitrary<FormulaTree> =>
  fc.record({ kind: fc.constant('choice'), test, ifTrue: branch, ifFalse: branch });

function call(names: readonly string[], operands: fc.Arbitrary<FormulaTree[]>): fc.Arbitrary<FormulaTree> {
  return fc.record({ kind: fc.constant('call'), name: fc.constantFrom(...names), operands });
}

interface Grammar {
  readonly number: fc.Arbitrary<FormulaTree>;
  readonly condition: fc.Arbitrary<FormulaTree>;
}

/** Trees of at most this depth in which each operator has operands of a type that it takes. */
function grammarOf(depth: number): Grammar {
  const input = words(INPUT_NAMES);
  if (depth === 0) return { number: fc.oneof(input, words(CONSTANTS)), condition: binary(['<', '=='], input) };
  const { number, condition } = grammarOf(depth - 1);
  const truth = fc.oneof(
    { weight: 4, arbitrary: condition },
    { weight: 2, arbitrary: input },
    words(['true', 'false']),
  );
  const operand = fc.oneof({ weight: 7, arbitrary: number }, condition);
  const operands = (minLength: number, maxLength = minLength) => fc.array(operand, { minLength, maxLength });
  return {
    number: fc.oneof(
      { weight: 4, arbitrary: grammarOf(0).number },
      { weight: 5, arbitrary: binary(['+', '-', '*', '/', '%'], operand) },
      unary(['-', '+'], operand),
      choice(truth, number),
      call([...OF_ONE_VALUE.keys()], operands(1)),
      call(['pow', 'mod', 'atan2', 'dew_point'], operands(2)),
      call(['min', 'max', 'hypot'], operands(2, 4)),
    ),
    condition: fc.oneof(
      { weight: 3, arbitrary: binary(['<', '<=', '>', '>=', '==', '!='], number) },
      { weight: 3, arbitrary: binary(['&&', '||'], truth) },
      binary(['==', '!='], condition),
      unary(['!'], truth),
      choice(truth, condition),
    ),
  };
}

const CHOICE_LEVEL = -1;
const UNARY_LEVEL = PRECEDENCE.length;

/** Writes only the brackets that precedence requires where operators of at least `level` may appear. */
function print(tree: FormulaTree, gap: string, level = CHOICE_LEVEL): string {
  const join = (own: number, ...parts: string[]) => (own < level ? `(${parts.join(gap)})` : parts.join(gap));
  switch (tree.kind) {
    case 'word':
      return tree.text;
    case 'unary':
      return join(UNARY_LEVEL, tree.operator, print(tree.operand, gap, UNARY_LEVEL));
    case 'binary': {
      const own = PRECEDENCE.findIndex((operators) => operators.includes(tree.operator));
      // A sign after `%` needs brackets, because `80 % -5` is refused as a percentage.
      const rightLevel = tree.operator === '%' ? UNARY_LEVEL + 1 : own + 1;
      return join(own, print(tree.left, gap, own), tree.operator, print(tree.right, gap, rightLevel));
    }
    case 'choice':
      return join(CHOICE_LEVEL, print(tree.test, gap, 0), '?', print(tree.ifTrue, gap), ':', print(tree.ifFalse, gap));
    case 'call':
      return `${tree.name}${gap}(${tree.operands.map((operand) => print(operand, gap)).join(`,${gap}`)})`;
  }
}

export interface GeneratedFormula {
  readonly text: string;
  /** Present if the text follows the grammar. It may still be too long, or read no input. */
  readonly tree?: FormulaTree;
}

const trees = fc.oneof(...[1, 2, 4].map(grammarOf).flatMap(({ number, condition }) => [number, condition]));
const valid = fc
  .tuple(trees, fc.constantFrom('', ' ', '\t', '\r\n'))
  .map(([tree, gap]): GeneratedFormula => ({ text: print(tree, gap), tree }));

const SYMBOLS = '( ) () , ? : ! . ?. .5 [ ] [0] " ` ${ ; = => ** ^ ?? ~ \\ // _ $ e ° − ²'.split(' ');
const INVISIBLE = [' ', '\0', '\u00a0', '\u0301', '\u202e', '\u2028', '\ud800'];
const hostName = fc.constantFrom(...HOST_NAMES);
const piece = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...SYMBOLS, ...INVISIBLE) },
  { weight: 2, arbitrary: fc.constantFrom(...PRECEDENCE.flat(), '') },
  { weight: 2, arbitrary: fc.constantFrom(...INPUT_NAMES, ...CONSTANTS) },
  hostName,
  hostName.chain((name) => fc.constantFrom(`.${name}`, `?.${name}`, `["${name}"]`, `${name}(t)`, `+${name}`)),
);

const edits = fc.array(fc.tuple(fc.nat(0xffff), fc.nat(2), piece), { minLength: 1, maxLength: 3 });
const mutated = fc.tuple(valid, edits).map(([{ text }, changes]) =>
  changes.reduce((edited, [position, removed, inserted]) => {
    const at = position % (edited.length + 1);
    return edited.slice(0, at) + inserted + edited.slice(at + removed);
  }, text),
);

const NESTINGS = [
  ['(', ')'],
  ['(', ''],
  ['-', ''],
  ['!', ''],
  ['abs(', ')'],
  ['pow(t,', ')'],
  ['t?t:', ''],
  ['t?', ':t'],
  ['', '+t'],
  ['', '(t)'],
  ['', ' '],
  ['t', ''],
] as const;

/** Repeats one construct until the text is just below or above the length limit, or far above it. */
const nested = fc
  .tuple(fc.constantFrom(...NESTINGS), fc.constantFrom(-2, -1, 0, 1, 20_000))
  .map(([[before, after], excess]) => {
    const depth = Math.floor((MAX_FORMULA_LENGTH - 1) / (before + after).length) + excess;
    return `${before.repeat(depth)}t${after.repeat(depth)}`;
  });

const anyText = fc.oneof(
  { weight: 8, arbitrary: mutated },
  { weight: 4, arbitrary: fc.string({ unit: piece, maxLength: 8 }) },
  unicodeStringArbitrary({ maxLength: MAX_FORMULA_LENGTH, size: 'max' }),
  nested,
);

export const formulaArbitrary: fc.Arbitrary<GeneratedFormula> = fc.oneof(
  valid,
  anyText.map((text) => ({ text })),
);
