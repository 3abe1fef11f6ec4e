import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SOURCES } from '../../../scripts/bootstrap/sources.mjs';
import { groupOf, TEST_GROUPS } from '../../../scripts/test/groups.ts';
import { parseTestArguments } from '../../../scripts/test/parse-arguments.ts';
import { planTestProcesses } from '../../../scripts/test/plan-processes.ts';
import { selectGateFiles, selectTestFiles } from '../../../scripts/test/select-files.ts';

interface Workflow {
  jobs: { ci: { strategy: { matrix: { include: { command: string }[] } } } };
}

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

test('the GitHub workflow runs the commands of .ci/run', () => {
  const workflow = parse(readFileSync('.github/workflows/ci.yml', 'utf8')) as Workflow;
  assert.deepEqual(
    workflow.jobs.ci.strategy.matrix.include.map(({ command }) => command),
    readFileSync('.ci/run', 'utf8').match(/^npm .*/gm),
  );
});

test('the gate always has the upgrade and rollback tests, and every test that starts no platform in the product suites', () => {
  const gate = selectGateFiles([]);
  const upgrades = release.filter((file) => /e2e\/upgrade(?!-from-older)|previous-release/.test(file));
  const missing = [...quick, ...full, ...upgrades].filter((file) => !gate.includes(file));
  assert.equal(upgrades.length, 5);
  assert.deepEqual(
    missing.filter((file) => !file.startsWith('tests/e2e/') || upgrades.includes(file)),
    [],
  );
});

test('the gate adds the groups whose paths have changed, a changed test, and everything if it cannot tell', () => {
  const always = selectGateFiles([]);
  const addedBy = (path: string) => selectGateFiles([path]).filter((file) => !always.includes(file));
  const groupsFor = (path: string) => [...new Set(addedBy(path).map((file) => groupOf(file).name))].sort();
  assert.deepEqual(groupsFor('control/fleet/zones/save-site.ts'), []);
  assert.deepEqual(groupsFor('clients/python/telltale.py'), ['Python']);
  assert.deepEqual(groupsFor('clients/arduino/library.json'), ['C sanitizers']);
  assert.deepEqual(groupsFor('package-lock.json'), ['image', 'packaging']);
  assert.deepEqual(groupsFor('core/seismology/intensity.ts'), ['earthquake journeys']);
  assert.deepEqual(addedBy('tests/e2e/move.test.ts'), ['tests/e2e/move.test.ts']);
  assert.deepEqual(selectGateFiles(undefined), [...quick, ...full, ...release].sort());
});

test('every group has files, and the paths that it watches exist', () => {
  const paths = SOURCES.concat('deploy').flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  );
  const used = new Set([...quick, ...full, ...release].map(groupOf));
  for (const group of TEST_GROUPS) {
    assert.ok(used.has(group), group.name);
    assert.ok(
      paths.some((path) => group.watches?.test(path) ?? true),
      group.name,
    );
  }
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
