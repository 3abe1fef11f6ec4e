/** A plain parser and interpreter of formulas that shares no code with core/detection/formula. NaN is unknown. */

export type FormulaTree =
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'unary'; readonly operator: string; readonly operand: FormulaTree }
  | { readonly kind: 'binary'; readonly operator: string; readonly left: FormulaTree; readonly right: FormulaTree }
  | { readonly kind: 'choice'; readonly test: FormulaTree; readonly ifTrue: FormulaTree; readonly ifFalse: FormulaTree }
  | { readonly kind: 'call'; readonly name: string; readonly operands: readonly FormulaTree[] };

/** From the loosest binding to the tightest. */
export const PRECEDENCE = [['||'], ['&&'], ['==', '!='], ['<', '<=', '>', '>='], ['+', '-'], ['*', '/', '%']];

const TOKEN = /\p{L}[\p{L}\d_]*|(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|[<>=!]=|&&|\|\||[^ \t\r\n]/gu;
const WORD = /^(?:\p{L}|\.?\d)/u;

/** @throws if the text is not a formula */
export function parseReference(text: string): FormulaTree {
  const tokens: string[] = text.match(TOKEN) ?? [];
  const accept = (...wanted: string[]) => (wanted.includes(tokens[0] ?? '') ? tokens.shift() : undefined);
  const expect = (wanted: string): void => {
    if (accept(wanted) === undefined) throw new Error(`the reference parser expects ${wanted}`);
  };

  function choice(): FormulaTree {
    const test = binary(0);
    if (accept('?') === undefined) return test;
    const ifTrue = choice();
    expect(':');
    return { kind: 'choice', test, ifTrue, ifFalse: choice() };
  }

  function binary(level: number): FormulaTree {
    const operators = PRECEDENCE[level];
    if (operators === undefined) return unary();
    let left = binary(level + 1);
    for (let operator = accept(...operators); operator !== undefined; operator = accept(...operators))
      left = { kind: 'binary', operator, left, right: binary(level + 1) };
    return left;
  }

  function unary(): FormulaTree {
    const operator = accept('-', '+', '!');
    if (operator !== undefined) return { kind: 'unary', operator, operand: unary() };
    const first = primary();
    if (first.kind !== 'word' || accept('(') === undefined) return first;
    const operands = [choice()];
    while (accept(',') !== undefined) operands.push(choice());
    expect(')');
    return { kind: 'call', name: first.text, operands };
  }

  function primary(): FormulaTree {
    const token = tokens.shift() ?? '';
    if (WORD.test(token)) return { kind: 'word', text: token };
    if (token !== '(') throw new Error('the reference parser expects a value');
    const inner = choice();
    expect(')');
    return inner;
  }

  const tree = choice();
  if (tokens.length > 0) throw new Error(`the reference parser does not expect ${tokens[0]}`);
  return tree;
}

/**
 * Rounding is part of the language. This repeats the product's arithmetic for it, because `floor` or `tan` can turn a
 * difference in the last bit into any difference. The unit tests check its results.
 */
function round(value: number, digits = 12, magnitude = Math.abs(value)): number {
  if (Number.isInteger(value)) return value + 0;
  const decimals = digits - 1 - Math.floor(Math.log10(magnitude));
  if (!(decimals >= 0 && decimals <= 22)) return Number(value.toPrecision(digits));
  const scale = Number(`1e${decimals}`);
  return Math.round(value * scale) / scale + 0;
}

const sum = (a: number, b: number): number => round(a + b, 15, Math.max(Math.abs(a), Math.abs(b)));

function dewPoint(celsius: number, percent: number): number {
  const gamma = Math.log(percent / 100) + (17.625 * celsius) / (243.04 + celsius);
  return (243.04 * gamma) / (17.625 - gamma);
}

const PLAIN_FUNCTIONS = ['abs', 'sqrt', 'exp', 'log', 'log10', 'sin', 'cos', 'tan', 'asin', 'acos', 'atan'] as const;

export const OF_ONE_VALUE = new Map<string, (x: number) => number>([
  ...PLAIN_FUNCTIONS.map((name) => [name, Math[name]] as const),
  ['round', (x) => Math.sign(x) * Math.round(round(Math.abs(x)))],
  ['floor', (x) => Math.floor(round(x))],
  ['ceil', (x) => Math.ceil(round(x))],
]);

const OF_TWO_VALUES = new Map<string, (a: number, b: number) => number | boolean>([
  ...(['min', 'max', 'hypot', 'pow', 'atan2'] as const).map((name) => [name, Math[name]] as const),
  ['dew_point', dewPoint],
  ['mod', (a, b) => (a % b !== 0 && a < 0 !== b < 0 ? sum(a % b, b) : a % b)],
  ['+', sum],
  ['-', (a, b) => sum(a, -b)],
  ['*', (a, b) => a * b],
  ['/', (a, b) => a / b],
  ['%', (a, b) => a % b],
  ['<', (a, b) => round(a) < round(b)],
  ['<=', (a, b) => round(a) <= round(b)],
  ['>', (a, b) => round(a) > round(b)],
  ['>=', (a, b) => round(a) >= round(b)],
  ['==', (a, b) => round(a) === round(b)],
  ['!=', (a, b) => round(a) !== round(b)],
]);

const CONSTANTS = new Map(Object.entries({ pi: Math.PI, true: 1, false: 0 }));

/** @throws if the tree names anything but these inputs and the words of the language */
export function evaluateReference(tree: FormulaTree, inputs: ReadonlyMap<string, number>): number {
  function valueOf(node: FormulaTree): number {
    const value = compute(node);
    return Number.isFinite(value) ? value : NaN;
  }

  function truthOf(node: FormulaTree): boolean | undefined {
    const value = valueOf(node);
    return Number.isNaN(value) ? undefined : value !== 0;
  }

  function compute(node: FormulaTree): number {
    switch (node.kind) {
      case 'word':
        if (/^[.\d]/.test(node.text)) return Number(node.text);
        return inputs.get(node.text) ?? lookUp(CONSTANTS, node.text);
      case 'unary':
        if (node.operator === '!') return 1 - Number(truthOf(node.operand));
        return valueOf(node.operand) * (node.operator === '-' ? -1 : 1);
      case 'binary': {
        if (node.operator !== '&&' && node.operator !== '||') return apply(node.operator, [node.left, node.right]);
        const decisive = node.operator === '||';
        const truths = [truthOf(node.left), truthOf(node.right)];
        if (truths.includes(decisive)) return Number(decisive);
        return truths.includes(undefined) ? NaN : Number(!decisive);
      }
      case 'choice': {
        const [truth, ifTrue, ifFalse] = [truthOf(node.test), valueOf(node.ifTrue), valueOf(node.ifFalse)];
        if (truth === undefined) return NaN;
        return truth ? ifTrue : ifFalse;
      }
      case 'call':
        return apply(node.name, node.operands);
    }
  }

  function apply(name: string, operands: readonly FormulaTree[]): number {
    const [first = NaN, ...others] = operands.map(valueOf);
    if (others.length === 0) return lookUp(OF_ONE_VALUE, name)(first);
    const combine = lookUp(OF_TWO_VALUES, name);
    return [first, ...others].some(Number.isNaN) ? NaN : others.reduce((a, b) => Number(combine(a, b)), first);
  }

  return round(valueOf(tree));
}

function lookUp<T>(known: ReadonlyMap<string, T>, name: string): T {
  const found = known.get(name);
  if (found === undefined) throw new Error(`the reference does not know ${name}`);
  return found;
}
