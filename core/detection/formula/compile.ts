/**
 * Turns a formula into nested closures over the allow-list in operations.ts. A name is looked up once, here, and only in
 * maps, so a formula can reach nothing but its inputs. It has no loops, so its length bounds its running time.
 */
import type jsep from 'jsep';
import { closestWord } from '../../text/closest-word.ts';
import { FormulaError, type FormulaMistake } from './mistakes.ts';
import {
  asCondition,
  BINARY_OPERATORS,
  finiteOrUnknown,
  FORMULA_CONSTANTS,
  FORMULA_FUNCTIONS,
  roundResult,
  signatureOf,
  type ValueType,
} from './operations.ts';
import { parseFormula } from './parse.ts';

/** Takes the values of the inputs in the order of `names`, with NaN for an unknown one. */
type Evaluate = (values: ArrayLike<number>) => number;

export interface CompiledFormula {
  /** The inputs that the formula reads, in order of appearance. */
  readonly names: readonly string[];
  /** The result is 1 for true, and 0 for false. */
  readonly isCondition: boolean;
  /** Returns NaN if the result is unknown. */
  readonly evaluate: Evaluate;
}

type Compilation =
  | { readonly ok: true; readonly formula: CompiledFormula }
  | { readonly ok: false; readonly mistake: FormulaMistake };

interface Term {
  readonly type: ValueType;
  readonly evaluate: Evaluate;
}

/** Functions of spreadsheets, where LOG has base 10, and ATAN2 takes x first. */
const FUNCTION_SPELLINGS: ReadonlyMap<string, string> = new Map([
  ['if', 'x > y ? a : b'],
  ['ln', 'log'],
  ['log', 'log10'],
  ['atan2', 'atan2(y, x)'],
  ['power', 'pow'],
]);
const CONSTANT_SPELLINGS: ReadonlyMap<string, string> = new Map([
  ['pi', 'pi'],
  ['π', 'pi'],
  ['true', 'true'],
  ['on', 'true'],
  ['false', 'false'],
  ['off', 'false'],
]);
const MIN_SIMILAR_LENGTH = 3;
const BRACKETS_AND_SPACES = /^[\s()]*/;
const END_OF_FORMULA = /^[\s)]*$/;

/** @param inputs the names that the formula may read */
export function compileFormula(text: string, inputs: readonly string[]): Compilation {
  try {
    return { ok: true, formula: new Compiler(text, inputs).compile() };
  } catch (error) {
    if (error instanceof FormulaError) return { ok: false, mistake: error.mistake };
    throw error;
  }
}

/** The tree has no positions, so the compiler visits its nodes from left to right, and follows them in the text. */
class Compiler {
  readonly #text: string;
  readonly #inputs: readonly string[];
  readonly #names: string[] = [];
  #index = 0;

  constructor(text: string, inputs: readonly string[]) {
    this.#text = text;
    this.#inputs = inputs;
  }

  compile(): CompiledFormula {
    const { type, evaluate } = this.#term(parseFormula(this.#text));
    if (!END_OF_FORMULA.test(this.#text.slice(this.#index))) throw this.#unexpected();
    if (this.#names.length === 0) throw new FormulaError('no-input', 0, this.#text, this.#inputs.join(', '));
    return {
      names: this.#names,
      isCondition: type === 'condition',
      evaluate: (values) => roundResult(evaluate(values)),
    };
  }

  #nextIndex(): number {
    return this.#index + (BRACKETS_AND_SPACES.exec(this.#text.slice(this.#index))?.[0].length ?? 0);
  }

  /** Moves past a token, and returns its position. jsep skips stray and missing commas, so they are found here. */
  #take(token: string): number {
    const index = this.#nextIndex();
    if (!this.#text.startsWith(token, index)) throw this.#unexpected();
    this.#index = index + token.length;
    return index;
  }

  #unexpected(): FormulaError {
    const index = this.#nextIndex();
    if (this.#text[index] === ',') return new FormulaError('stray-comma', index, ',');
    const bracket = this.#text.indexOf('(', this.#index);
    return new FormulaError('missing-operator', bracket < 0 ? index : Math.min(bracket, index));
  }

  #term(given: jsep.Expression | undefined): Term {
    // Without plugins, jsep creates only these nodes.
    const node = given as jsep.CoreExpression | undefined;
    switch (node?.type) {
      case 'Literal':
        return this.#literal(node);
      case 'Identifier':
        return this.#name(node.name);
      case 'UnaryExpression':
        return this.#unary(node);
      case 'BinaryExpression':
        return this.#binary(node);
      case 'ConditionalExpression':
        return this.#choice(node);
      case 'CallExpression':
        return this.#call(node);
      case 'ThisExpression':
        return this.#name('this');
      // Only the first of several expressions is compiled, so the next token is unexpected.
      case 'Compound':
        return this.#term(node.body[0]);
      case 'SequenceExpression':
        this.#term(node.expressions[0]);
        throw this.#unexpected();
      default:
        throw new FormulaError('missing-value', this.#index);
    }
  }

  #literal({ value, raw }: jsep.Literal): Term {
    if (typeof value !== 'number' && typeof value !== 'boolean') return this.#name(raw);
    this.#take(raw);
    const number = Number(value);
    return { type: typeof value === 'number' ? 'number' : 'either', evaluate: () => number };
  }

  #name(name: string): Term {
    const index = this.#take(name);
    if (this.#inputs.includes(name)) {
      if (!this.#names.includes(name)) this.#names.push(name);
      const slot = this.#names.indexOf(name);
      return { type: 'either', evaluate: (values) => finiteOrUnknown(values[slot] ?? NaN) };
    }
    const constant = FORMULA_CONSTANTS.get(name);
    if (constant !== undefined) return { type: 'number', evaluate: () => constant };
    const called = FORMULA_FUNCTIONS.get(name);
    if (called !== undefined) throw new FormulaError('wrong-arguments', index, name, signatureOf(name, called));
    const similar = CONSTANT_SPELLINGS.get(name.toLowerCase()) ?? similarInput(name, this.#inputs);
    if (similar !== undefined) throw new FormulaError('misspelt', index, name, similar);
    throw new FormulaError('unknown-input', index, name, this.#inputs.join(', '));
  }

  #unary({ operator, argument }: jsep.UnaryExpression): Term {
    const index = this.#take(operator);
    const { type, evaluate } = this.#term(argument);
    if (operator === '+') return { type: 'number', evaluate };
    if (operator === '-') return { type: 'number', evaluate: (values) => -evaluate(values) };
    if (type === 'number') throw new FormulaError('not-a-condition', index, operator);
    return { type: 'condition', evaluate: (values) => 1 - asCondition(evaluate(values)) };
  }

  #binary(node: jsep.BinaryExpression): Term {
    const left = this.#term(node.left);
    const index = this.#take(node.operator);
    const right = this.#term(node.right);
    const operator = BINARY_OPERATORS.get(node.operator);
    if (operator === undefined) throw new FormulaError('not-allowed', index, node.operator);
    const { group, apply } = operator;
    const types = [left.type, right.type];
    if (group === 'logic' && types.includes('number')) throw new FormulaError('not-a-condition', index, node.operator);
    // `1 < t < 8` would compare 1 or 0 with 8, and always be true.
    const conditions = types.filter((type) => type === 'condition').length;
    if ((group === 'order' && conditions > 0) || (group === 'equality' && conditions === 1))
      throw new FormulaError('chained-comparison', index, node.operator);
    const [first, second] = [left.evaluate, right.evaluate];
    return {
      type: group === 'arithmetic' ? 'number' : 'condition',
      evaluate: (values) => finiteOrUnknown(apply(first(values), second(values))),
    };
  }

  #choice({ test, consequent, alternate }: jsep.ConditionalExpression): Term {
    const condition = this.#term(test);
    const index = this.#take('?');
    if (condition.type === 'number') throw new FormulaError('not-a-condition', index, '?');
    const ifTrue = this.#term(consequent);
    this.#take(':');
    const ifFalse = this.#term(alternate);
    const evaluate: Evaluate = (values) => {
      const holds = condition.evaluate(values);
      if (Number.isNaN(holds)) return NaN;
      return (holds === 0 ? ifFalse : ifTrue).evaluate(values);
    };
    return { type: commonType(ifTrue.type, ifFalse.type), evaluate };
  }

  #call({ callee, arguments: given }: jsep.CallExpression): Term {
    const { name } = callee;
    if (typeof name !== 'string') {
      this.#term(callee);
      throw this.#unexpected();
    }
    const index = this.#take(name);
    const called = FORMULA_FUNCTIONS.get(name);
    if (called === undefined) throw this.#notAFunction(name, index);
    const [first, ...others] = given.map((argument, place) => {
      if (place > 0) this.#take(',');
      return this.#term(argument).evaluate;
    });
    const { parameters, isVariadic, apply } = called;
    const hasCount = isVariadic === true ? given.length >= parameters.length : given.length === parameters.length;
    if (first === undefined || !hasCount)
      throw new FormulaError('wrong-arguments', index, name, signatureOf(name, called));
    const evaluate: Evaluate = (values) => {
      let result = others.length === 0 ? apply(first(values), 0) : first(values);
      for (const other of others) {
        const next = other(values);
        // Otherwise `pow(unknown, 0)` would be 1.
        result = Number.isNaN(result) || Number.isNaN(next) ? NaN : apply(result, next);
      }
      return finiteOrUnknown(result);
    };
    return { type: 'number', evaluate };
  }

  #notAFunction(name: string, index: number): FormulaError {
    // Spreadsheets write constants as calls, such as PI().
    const constant = CONSTANT_SPELLINGS.get(name.toLowerCase());
    if (constant !== undefined && this.#text.startsWith('()', this.#index))
      return new FormulaError('misspelt', index, `${name}()`, constant);
    if (this.#inputs.includes(name) || FORMULA_CONSTANTS.has(name)) return this.#unexpected();
    // A function with a similar name computes something else, as `round` does for `count`, so none is suggested.
    const known = [...FORMULA_FUNCTIONS.keys()];
    const meant = FUNCTION_SPELLINGS.get(name.toLowerCase()) ?? known.find((each) => isSameWord(each, name));
    if (meant !== undefined) return new FormulaError('misspelt', index, name, meant);
    return new FormulaError('unknown-function', index, name, known.join(', '));
  }
}

function commonType(a: ValueType, b: ValueType): ValueType {
  if (a === b) return a;
  return a === 'number' || b === 'number' ? 'number' : 'either';
}

function isSameWord(a: string, b: string): boolean {
  return a.replaceAll('_', '').toLowerCase() === b.replaceAll('_', '').toLowerCase();
}

const digitsOf = (name: string): string => name.replaceAll(/\D/g, '');

/** Any two short names are similar, and `temp2` is another sensor than `temp1`, so neither counts as a typing error. */
function similarInput(name: string, inputs: readonly string[]): string | undefined {
  const candidates = inputs.filter((input) => digitsOf(input) === digitsOf(name));
  if (name.length >= MIN_SIMILAR_LENGTH) return closestWord(name, candidates);
  return candidates.find((input) => isSameWord(input, name));
}
