import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compileFormula } from '../../../../../core/detection/formula/compile.ts';

const UNKNOWN = NaN;

function resultOf(text: string, a: number, b: number): number {
  const compiled = compileFormula(text, ['a', 'b']);
  assert.ok(compiled.ok, text);
  const { names, evaluate } = compiled.formula;
  return evaluate(names.map((name) => (name === 'a' ? a : b)));
}

type Result = readonly [formula: string, a: number, b: number, result: number];

const RESULTS: Readonly<Record<string, readonly Result[]>> = {
  'operators have their usual precedence, and group from the left': [
    ['a + b * 2', 1, 3, 7],
    ['(a + b) * 2', 1, 3, 8],
    ['b - a - 1', 2, 10, 7],
    ['a / b / 2', 2, 4, 0.25],
    ['-a + b % 4', 1, 7, 2],
    ['a - 1 > b', 3, 1, 1],
    ['a || b && false', 1, 0, 1],
    ['!a && b', 0, 0, 0],
    ['a > 9 ? 2 : a > 5 ? 1 : b', 10, 0, 2],
  ],
  'a result that equals a limit in decimal arithmetic is rounded to that limit': [
    ['a * 3', 0.1, 0, 0.3],
    ['a + b == 0.3', 0.1, 0.2, 1],
    ['a * 3 > b', 0.1, 0.3, 0],
    ['a - b', 100_000.3, 100_000.1, 0.2],
    ['floor(a * 100)', 4.35, 0, 435],
    ['ceil(a * 100)', 1.1, 0, 110],
    ['round(a * 100)', 1.005, 0, 101],
  ],
  'rounding preserves small differences, small values and large counters': [
    ['a > b', 20.000_000_001, 20, 1],
    ['a * b', 1.5e-20, 2, 3e-20],
    ['a + b', 9_007_199_254_740_990, 1, 9_007_199_254_740_991],
  ],
  'a condition with an unknown operand is known only if the other operand decides it': [
    ['a && b', 0, UNKNOWN, 0],
    ['a && b', UNKNOWN, 0, 0],
    ['a && b', 1, UNKNOWN, UNKNOWN],
    ['a || b', 1, UNKNOWN, 1],
    ['a || b', UNKNOWN, 1, 1],
    ['a || b', 0, UNKNOWN, UNKNOWN],
    ['!a', UNKNOWN, 0, UNKNOWN],
    ['a != b', 1, UNKNOWN, UNKNOWN],
    ['a ? 1 : 2', UNKNOWN, 0, UNKNOWN],
    ['a ? 5 : b', 1, UNKNOWN, 5],
  ],
  'any input other than 0 is true, and a condition is 1 or 0': [
    ['a && b', 7, -0.5, 1],
    ['a || b', 7, 3, 1],
    ['!a', -2, 0, 0],
    ['(a > 0) + (b > 0)', 7, 3, 2],
  ],
  'arithmetic with an unknown value is unknown': [
    ['a * b', 0, UNKNOWN, UNKNOWN],
    ['pow(a, b)', UNKNOWN, 0, UNKNOWN],
    ['max(1, a, b)', 2, UNKNOWN, UNKNOWN],
  ],
  'a division by zero, or another undefined step, makes the result unknown': [
    ['a / b', 1, 0, UNKNOWN],
    ['a % b', 1, 0, UNKNOWN],
    ['mod(a, b)', 1, 0, UNKNOWN],
    ['a / b > 5', 1, 0, UNKNOWN],
    ['min(a / b, 5)', 1, 0, UNKNOWN],
    ['1 / exp(a)', 1000, 0, UNKNOWN],
    ['sqrt(a)', -1, 0, UNKNOWN],
    ['dew_point(a, b)', 20, 0, UNKNOWN],
    ['b == 0 ? 0 : a / b', 1, 0, 0],
  ],
  'the result of % has the sign of the dividend, and that of mod the sign of the divisor': [
    ['a % b', -170, 360, -170],
    ['mod(a, b)', -170, 360, 190],
    ['mod(a, b)', 370, -360, -350],
    ['mod(a, b)', -720, 360, 0],
    ['abs(mod(a - b + 180, 360) - 180)', 5, 355, 10],
  ],
  'functions follow the usual conventions': [
    ['round(a)', -2.5, 0, -3],
    ['min(a, b, 1)', 3, 2, 1],
    ['hypot(a, b, 12)', 3, 4, 13],
    ['log(exp(a)) + log10(b)', 2, 1000, 5],
    ['atan2(a, b) / pi', 1, 0, 0.5],
  ],
};

for (const [behaviour, results] of Object.entries(RESULTS)) {
  test(behaviour, () => {
    const actual = results.map(([formula, a, b]) => [formula, a, b, resultOf(formula, a, b)]);
    assert.deepEqual(actual, results);
  });
}

/** Saturation pressure of water vapour: ASHRAE Handbook, Fundamentals (2017), chapter 1, table 3, as PsychroLib quotes it. */
const SATURATION = [
  { celsius: 5, pascals: 872.6 },
  { celsius: 25, pascals: 3169.7 },
  { celsius: 50, pascals: 12_351.3 },
];

test('dew_point is within 0.1 °C of the temperature at which the tabulated vapour pressure saturates the air', () => {
  for (const air of SATURATION) {
    for (const dew of SATURATION.filter(({ celsius }) => celsius <= air.celsius)) {
      const result = resultOf('dew_point(a, b)', air.celsius, (100 * dew.pascals) / air.pascals);
      assert.ok(Math.abs(result - dew.celsius) < 0.1, `${result} instead of ${dew.celsius} at ${air.celsius} °C`);
    }
  }
});
