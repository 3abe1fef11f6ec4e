import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SOURCES } from '../../../scripts/bootstrap/sources.mjs';
import { groupOf, TEST_GROUPS } from '../../../scripts/test/groups.ts';
import { parseTestArguments } from '../../../scripts/test/parse-arguments.ts';
import { planTestProcesses } from '../../../scripts/test/plan-processes.ts';
import { selectChangedFiles, selectTestFiles } from '../../../scripts/test/select-files.ts';

interface Job {
  needs?: string | string[];
  steps?: { run?: string }[];
  strategy?: { matrix: { include: { command: string }[] } };
}

const readJobs = (workflow: string) =>
  (parse(readFileSync(`.github/workflows/${workflow}.yml`, 'utf8')) as { jobs: Record<string, Job> }).jobs;

const [quick, full, release] = [
  selectTestFiles('quick', []),
  selectTestFiles('full', []),
  selectTestFiles('release', []),
];

test('CI and the release command together run every test file, and the quick suite is two folders', () => {
  const all = readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => `tests/${path}`)
    .sort();
  assert.deepEqual([...new Set([...quick, ...full, ...release])].sort(), all);
  assert.deepEqual(
    quick,
    all.filter((file) => /^tests\/(unit|main-path)\//.test(file)),
  );
  assert.deepEqual(readFileSync('.ci/run', 'utf8').match(/^npm (run )?test.*/gm), ['npm test', 'npm run test:full']);
});

test('the GitHub workflows run the commands of .ci/run, and publish nothing before all of .ci/release has passed', () => {
  assert.deepEqual(
    readJobs('ci')['ci']?.strategy?.matrix.include.map(({ command }) => command),
    readFileSync('.ci/run', 'utf8').match(/^npm .*/gm),
  );
  const jobs = readJobs('release');
  const runsReleaseTests = (name: string): boolean =>
    jobs[name]?.steps?.some(({ run }) => run === '.ci/release') === true ||
    [jobs[name]?.needs ?? []].flat().some(runsReleaseTests);
  assert.deepEqual(
    ['try-images', 'release', 'publish-images'].filter((name) => !runsReleaseTests(name)),
    [],
  );
});

test('CI has the tests of crashes, the authorisation sweeps, the old data and the installed package', () => {
  const parts = [
    ...['kill', 'stop', 'shared-platform', 'power-cut', 'full-disk', 'restarts', 'installed'].map(
      (name) => `e2e/${name}.`,
    ),
    ...['e2e/anonymous-sweep.', 'integration/authorization/', 'integration/stored-data/'],
  ];
  for (const part of parts) {
    const suites = new Set(selectTestFiles('full', [part]).map((file) => groupOf(file).suite));
    assert.deepEqual(suites, new Set(['full']), part);
  }
});

test('the release command runs the whole sweep of each test that takes a sample', () => {
  const sampling = [...quick, ...full].filter((file) => /\/support\/sweeps\.ts';$/m.test(readFileSync(file, 'utf8')));
  assert.notEqual(sampling.length, 0);
  assert.deepEqual(
    sampling.filter((file) => !release.includes(file)),
    [],
  );
});

test('--changed selects the groups whose paths have changed, and a changed test', () => {
  const groupsFor = (path: string) => [...new Set(selectChangedFiles([path]).map((file) => groupOf(file).name))].sort();
  assert.deepEqual(groupsFor('control/fleet/zones/save-site.ts'), []);
  assert.deepEqual(groupsFor('clients/python/telltale.py'), ['MicroPython and Python tools', 'Python client']);
  assert.deepEqual(groupsFor('clients/arduino/library.json'), ['C journeys and Arduino']);
  assert.deepEqual(groupsFor('package-lock.json'), ['deployment files', 'image', 'stored data']);
  assert.deepEqual(groupsFor('core/seismology/intensity.ts'), ['earthquake replays', 'simulation']);
  assert.deepEqual(selectChangedFiles(['tests/e2e/obspy.test.ts']), ['tests/e2e/obspy.test.ts']);
  assert.deepEqual(selectChangedFiles(['tests/e2e/kill.test.ts']), []);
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
  assert.deepEqual(suitesOf('e2e/obspy'), new Set(['release']));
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
