/** Everything that a formula can compute. NaN stands for an unknown value, and a condition is 1 or 0. */

/** An input may be a number or a switch, so it can be used as either. */
export type ValueType = 'number' | 'condition' | 'either';

export interface BinaryOperator {
  readonly group: 'arithmetic' | 'order' | 'equality' | 'logic';
  readonly apply: (left: number, right: number) => number;
}

export interface FormulaFunction {
  /** Names of the parameters, for messages and the editor. */
  readonly parameters: readonly string[];
  /** It also takes any number of further values, which are applied one after another. */
  readonly isVariadic?: true;
  readonly apply: (first: number, second: number) => number;
}

const RESULT_DIGITS = 12;
/** The digits of a double that the rounding errors of its last operation cannot reach. */
const SUM_DIGITS = 15;
/** All that a double holds exactly. */
const POWERS_OF_TEN = Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));

/** Rounds to the place that is the last of `digits` significant ones in `magnitude`. Faster than `toPrecision`. */
function roundAt(value: number, magnitude: number, digits: number): number {
  if (Number.isInteger(value)) return value + 0;
  const scale = POWERS_OF_TEN[digits - 1 - Math.floor(Math.log10(magnitude))];
  return scale === undefined ? Number(value.toPrecision(digits)) : Math.round(value * scale) / scale + 0;
}

/** Removes the errors of binary arithmetic, so that `0.1 * 3` is not above a limit of 0.3. Integers stay as they are. */
export const roundResult = (value: number): number => roundAt(value, Math.abs(value), RESULT_DIGITS);

/** The error of a small difference is that of its large operands, so their size decides where it is rounded. */
function add(left: number, right: number): number {
  return roundAt(left + right, Math.max(Math.abs(left), Math.abs(right)), SUM_DIGITS);
}

/** An infinity, as from a division by zero, is unknown too. */
export const finiteOrUnknown = (value: number): number => (Number.isFinite(value) ? value : NaN);

export const asCondition = (value: number): number => Math.abs(Math.sign(value));

function comparison(group: BinaryOperator['group'], holds: (left: number, right: number) => boolean): BinaryOperator {
  const apply = (left: number, right: number): number =>
    Number.isNaN(left) || Number.isNaN(right) ? NaN : Number(holds(roundResult(left), roundResult(right)));
  return { group, apply };
}

/** One false operand decides, even if the other is unknown. */
function and(left: number, right: number): number {
  return left === 0 || right === 0 ? 0 : asCondition(left) * asCondition(right);
}

/** One true operand decides, even if the other is unknown. */
function or(left: number, right: number): number {
  return asCondition(left) === 1 || asCondition(right) === 1 ? 1 : left + right;
}

export const BINARY_OPERATORS: ReadonlyMap<string, BinaryOperator> = new Map<string, BinaryOperator>([
  ['+', { group: 'arithmetic', apply: add }],
  ['-', { group: 'arithmetic', apply: (left, right) => add(left, -right) }],
  ['*', { group: 'arithmetic', apply: (left, right) => left * right }],
  ['/', { group: 'arithmetic', apply: (left, right) => left / right }],
  ['%', { group: 'arithmetic', apply: (left, right) => left % right }],
  ['<', comparison('order', (left, right) => left < right)],
  ['<=', comparison('order', (left, right) => left <= right)],
  ['>', comparison('order', (left, right) => left > right)],
  ['>=', comparison('order', (left, right) => left >= right)],
  ['==', comparison('equality', (left, right) => left === right)],
  ['!=', comparison('equality', (left, right) => left !== right)],
  ['&&', { group: 'logic', apply: and }],
  ['||', { group: 'logic', apply: or }],
]);

/** Coefficients of the Magnus formula over water, by Alduchov and Eskridge (1996), for -40 to 50 °C. */
const MAGNUS = { b: 17.625, cCelsius: 243.04 };

function dewPoint(celsius: number, percent: number): number {
  const gamma = Math.log(percent / 100) + (MAGNUS.b * celsius) / (MAGNUS.cCelsius + celsius);
  return (MAGNUS.cCelsius * gamma) / (MAGNUS.b - gamma);
}

/** The remainder with the divisor's sign, as in Python and spreadsheets. That of `%` has the dividend's. */
function modulo(dividend: number, divisor: number): number {
  const remainder = dividend % divisor;
  return Math.sign(remainder) === -Math.sign(divisor) ? add(remainder, divisor) : remainder;
}

const ofOne = (apply: (value: number) => number): FormulaFunction => ({ parameters: ['x'], apply });

export const FORMULA_FUNCTIONS: ReadonlyMap<string, FormulaFunction> = new Map<string, FormulaFunction>([
  ['abs', ofOne(Math.abs)],
  ['min', { parameters: ['x', 'y'], isVariadic: true, apply: Math.min }],
  ['max', { parameters: ['x', 'y'], isVariadic: true, apply: Math.max }],
  ['round', ofOne((value) => Math.sign(value) * Math.round(Math.abs(roundResult(value))))],
  ['floor', ofOne((value) => Math.floor(roundResult(value)))],
  ['ceil', ofOne((value) => Math.ceil(roundResult(value)))],
  ['mod', { parameters: ['x', 'y'], apply: modulo }],
  ['sqrt', ofOne(Math.sqrt)],
  ['pow', { parameters: ['x', 'y'], apply: Math.pow }],
  ['hypot', { parameters: ['x', 'y'], isVariadic: true, apply: Math.hypot }],
  ['exp', ofOne(Math.exp)],
  ['log', ofOne(Math.log)],
  ['log10', ofOne(Math.log10)],
  ['sin', ofOne(Math.sin)],
  ['cos', ofOne(Math.cos)],
  ['tan', ofOne(Math.tan)],
  ['asin', ofOne(Math.asin)],
  ['acos', ofOne(Math.acos)],
  ['atan', ofOne(Math.atan)],
  ['atan2', { parameters: ['y', 'x'], apply: Math.atan2 }],
  ['dew_point', { parameters: ['celsius', 'percent'], apply: dewPoint }],
]);

export const FORMULA_CONSTANTS: ReadonlyMap<string, number> = new Map([['pi', Math.PI]]);

/** Such as `pow(x, y)`. */
export function signatureOf(name: string, { parameters, isVariadic }: FormulaFunction): string {
  return `${name}(${parameters.join(', ')}${isVariadic === true ? ', …' : ''})`;
}
