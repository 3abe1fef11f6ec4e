import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compileFormula } from '../../../../../core/detection/formula/compile.ts';
import { explainMistake, type MistakeCode } from '../../../../../core/detection/formula/mistakes.ts';
import { FORMULA_FUNCTIONS } from '../../../../../core/detection/formula/operations.ts';

const INPUTS = ['t', 'h', 'pump', 'flow', 'temp1'];
const ALL_INPUTS = INPUTS.join(', ');
const ALL_FUNCTIONS = [...FORMULA_FUNCTIONS.keys()].join(', ');

/** `‸` marks the position of the mistake. */
type Mistake = readonly [marked: string, text?: string, fix?: string];

const MISTAKES: Readonly<Record<MistakeCode, readonly Mistake[]>> = {
  misspelt: [
    ['flow ‸= 0', '=', '=='],
    ['flow ‸<> 0', '<>', '!='],
    ['t ‸=> 5', '=>', '>='],
    ['t ‸> = 5', '> =', '>='],
    ['t ‸− h', '−', '-'],
    ['t‸^2', '^', 'pow(x, y)'],
    ['pi * t‸²', '²', 'pow(x, y)'],
    ['pump ‸AND flow == 0', 'AND', '&&'],
    ['‸AND(pump, flow == 0)', 'AND', 'a && b'],
    ['‸not pump', 'not', '!'],
    ['max(t‸; h)', ';', ','],
    ['‸[t - h] * 2', '[', '('],
    ['pump?‸.5:1', '.5', '0.5'],
    ['‸T - h', 'T', 't'],
    ['‸flwo == 0', 'flwo', 'flow'],
    ['pump == ‸TRUE', 'TRUE', 'true'],
    ['pump == ‸off', 'off', 'false'],
    ['‸PI() * t', 'PI()', 'pi'],
    ['‸ABS(t)', 'ABS', 'abs'],
    ['‸DewPoint(t, h)', 'DewPoint', 'dew_point'],
    ['‸IF(t > 5, 1, 0)', 'IF', 'x > y ? a : b'],
    ['‸LN(t)', 'LN', 'log'],
    ['‸LOG(t)', 'LOG', 'log10'],
  ],
  'not-allowed': [
    ['‸=t - h', '='],
    ['pump == ‸"on"', '"'],
    ['t‸.constructor', '.'],
    ['t -‸\u00a0h', 'U+00A0'],
  ],
  'unknown-input': [
    ['t - ‸r', 'r', ALL_INPUTS],
    ['temp1 - ‸temp2', 'temp2', ALL_INPUTS],
    ['pump && ‸valve', 'valve', ALL_INPUTS],
    ['t + ‸constructor', 'constructor', ALL_INPUTS],
  ],
  'unknown-function': [
    ['‸AVERAGE(t, h)', 'AVERAGE', ALL_FUNCTIONS],
    ['‸count(pump)', 'count', ALL_FUNCTIONS],
    ['‸log2(t)', 'log2', ALL_FUNCTIONS],
  ],
  'wrong-arguments': [
    ['t - ‸dew_point(t)', 'dew_point', 'dew_point(celsius, percent)'],
    ['‸round(t, 1)', 'round', 'round(x)'],
    ['‸max(t)', 'max', 'max(x, y, …)'],
    ['‸sqrt t', 'sqrt', 'sqrt(x)'],
  ],
  'bad-number': [
    ['‸2t', '2t'],
    ['t > ‸1.000.000', '1.000.000'],
    ['t > ‸1e999', '1e999'],
    ['t > ‸5 °C', '5 °C'],
    ['h > ‸80%', '80%'],
    ['h > ‸80 % - t', '80 %'],
  ],
  'stray-comma': [
    ['min(t * 1‸,000, h)', ','],
    ['t * 1‸,8', ','],
    ['(t - 0‸,5) * 2', ','],
  ],
  'missing-value': [['‸'], ['t -‸'], ['t > 2 && ‸< 8'], ['max(t, ‸* 2)']],
  'missing-operator': [['2‸(t + 1)'], ['pi‸(t + 1)'], ['(t + 1)‸(h + 1)'], ['max(t ‸h)'], ['t ‸.5'], ['t * 2‸()']],
  'missing-else': [['pump ? flow‸'], ['t ‸: 2', ':']],
  unclosed: [['abs‸((t - h) * 2', '(']],
  unopened: [['t - h‸) * 2', ')']],
  'chained-comparison': [
    ['2 < t ‸< 8', '<'],
    ['t == h ‸== 0', '=='],
  ],
  'not-a-condition': [
    ['t == 2 ‸|| 8', '||'],
    ['‸!(t - h)', '!'],
    ['t - h ‸? 1 : 0', '?'],
  ],
  'no-input': [['‸2 * pi', '2 * pi', ALL_INPUTS]],
  'too-long': [[`${'t + '.repeat(64)}‸t`]],
};

for (const [code, mistakes] of Object.entries(MISTAKES)) {
  test(`the mistake ${code} is reported with its position and its fix`, () => {
    for (const [marked, text = '', fix = ''] of mistakes) {
      const compiled = compileFormula(marked.replace('‸', ''), INPUTS);
      const expected = { code, index: marked.indexOf('‸'), text, fix };
      assert.deepEqual({ marked, ...compiled }, { marked, ok: false, mistake: expected });
    }
  });
}

test('a message counts characters from 1, and says what to write', () => {
  const message = explainMistake({ code: 'misspelt', index: 5, text: '=', fix: '==' });
  assert.equal(message, 'at character 6, = is not known here; write ==');
});
