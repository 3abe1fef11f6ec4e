import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { groupOf } from '../../../scripts/test/groups.ts';
import { parseTestArguments } from '../../../scripts/test/parse-arguments.ts';
import { planTestProcesses } from '../../../scripts/test/plan-processes.ts';
import { selectTestFiles } from '../../../scripts/test/select-files.ts';

const [quick, full, release] = [
  selectTestFiles('quick', []),
  selectTestFiles('full', []),
  selectTestFiles('release', []),
];

test('CI runs each test file once, and the quick suite is two folders', () => {
  const all = readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => `tests/${path}`)
    .sort();
  assert.deepEqual([...quick, ...full, ...release].sort(), all);
  assert.deepEqual(
    quick,
    all.filter((file) => /^tests\/(unit|main-path)\//.test(file)),
  );
  assert.deepEqual(readFileSync('.ci/run', 'utf8').match(/^npm (run )?test.*/gm), [
    'npm test',
    'npm run test:full',
    'npm run test:release',
  ]);
});

test('a word finds the files of the quick and full suites together, and release files if it matches no other', () => {
  const suitesOf = (word: string) => new Set(selectTestFiles('quick', [word]).map((file) => groupOf(file).suite));
  assert.deepEqual(suitesOf('console'), new Set(['quick', 'full']));
  assert.deepEqual(suitesOf('e2e/upgrade'), new Set(['release']));
});

test('a pattern may follow its option, and a mistyped option is refused with the usage', () => {
  const { words, nodeOptions, seed } = parseTestArguments(['geo', '--test-name-pattern', 'adds', '--shuffle', 'time']);
  assert.deepEqual([words, nodeOptions, seed], [['geo', 'time'], ['--test-name-pattern=adds'], '']);
  assert.throws(() => parseTestArguments(['--verbos']), /Unknown option --verbos\.\s+Usage: /);
});

test('every file has a process that does not wait for an idle core, and at most one such process runs for each core', () => {
  for (const cores of [1, 2, 8]) {
    const planned = planTestProcesses(full, cores);
    const steady = planned.filter(({ isSpare }) => !isSpare);
    assert.deepEqual(new Set(steady.flatMap(({ files }) => files)), new Set(full));
    assert.equal(steady.filter(({ files }) => files.length > 1).length, cores);
    const spare = planned.filter(({ isSpare }) => isSpare).flatMap(({ files }) => files);
    assert.ok(spare.length > 0 && spare.every((file) => ['servers', 'none'].includes(groupOf(file).load)));
  }
});
