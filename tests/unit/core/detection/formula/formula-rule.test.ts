import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

const INPUT = { metric: 'temperature' };
const RULE = {
  id: 'difference',
  version: 1,
  kind: 'formula',
  severity: 'Minor',
  headline: 'Large difference',
  formula: 't - 2',
  inputs: { t: INPUT },
  when: 'above',
  limit: 20,
  clear_limit: 18,
};
const CONDITION = { formula: 't > 2', limit: 0.5, clear_limit: 0.5 };

const withInputs = (...names: string[]) => ({
  inputs: Object.fromEntries(['t', ...names].map((name) => [name, INPUT])),
});

function problemsOf(changes: object): string[] {
  const { error } = ruleSchema.safeParse({ ...RULE, ...changes });
  return error?.issues.map(({ path, message }) => `${path.join('.')}: ${message}`) ?? [];
}

const REFUSALS: readonly (readonly [what: string, changes: object, problem: RegExp])[] = [
  ['a mistake in its formula', { formula: 't = 2' }, /^formula: at character 3, .*write ==$/],
  ['no inputs', { inputs: {} }, /^inputs: name at least one input/],
  ['nine inputs', withInputs('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'), /^inputs: .*at most 8 inputs/],
  ['a space in the name of an input', withInputs('flow rate'), /^inputs\.flow rate: .*letters, digits and _/],
  ['a name that starts with a digit', withInputs('2nd'), /^inputs\.2nd: .*starts with a letter/],
  ['a name of 65 letters', withInputs('n'.repeat(65)), /^inputs\.n+: .*at most 64/],
  ['a reserved word as a name', withInputs('OR'), /^inputs\.OR: OR is a reserved word/],
  ['a misspelt unit of an input', { inputs: { t: { ...INPUT, unit: '°C' } } }, /^inputs\.t\.unit: write Cel/],
  ['a maximum age of 0', { inputs: { t: { ...INPUT, max_age_s: 0 } } }, /^inputs\.t\.max_age_s: /],
  ['an input of another device', { inputs: { t: { ...INPUT, device: 'door' } } }, /^inputs\.t: .*device/],
  ['a line break in its unit label', { unit: 'K\nBcc:' }, /^unit: it must be one line/],
  ['a unit label of 17 characters', { unit: 'l'.repeat(17) }, /^unit: /],
  ['a condition that could never raise it', { ...CONDITION, limit: 1 }, /^limit: a condition is 1 or 0/],
  ['a condition that could never clear it', { ...CONDITION, clear_limit: -1 }, /^limit: a condition is 1 or 0/],
  ['a recovery threshold beyond its threshold', { clear_limit: 21 }, /^clear_limit: /],
  ['triggers instead of alerts', { emits: 'trigger' }, /^emits: /],
  ['a reorder buffer', { lateness_s: 5 }, /^lateness_s: /],
];

for (const [what, changes, problem] of REFUSALS) {
  test(`a formula rule with ${what} is refused`, () => {
    const problems = problemsOf(changes);
    assert.equal(problems.length, 1, problems.join('\n'));
    assert.match(problems[0] ?? '', problem);
  });
}

test('a formula rule may have eight inputs in any script, 256 characters, and a condition on either side', () => {
  const accepted = [
    withInputs('presión', '温度', 'constructor', 'flow_2', 'n'.repeat(64), 'max', 'pi'),
    { formula: 't'.padEnd(256) },
    CONDITION,
    { ...CONDITION, when: 'below' },
  ];
  assert.deepEqual(accepted.flatMap(problemsOf), []);
});
