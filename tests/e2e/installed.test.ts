import assert from 'node:assert/strict';
import { isAscii } from 'node:buffer';
import { execFile } from 'node:child_process';
import { globSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { installPackage, packRepository, type InstalledPackage } from '../support/installed-package.ts';
import { outsideEnvironment } from '../../testbed/stack/outside-environment.ts';

const run = promisify(execFile);
/** `--help` executes about 500 distinct functions. Eagerly importing one command's implementation doubles that. */
const MAX_HELP_FUNCTIONS = 700;

let folder: string;
let app: InstalledPackage;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-installed-'));
  app = await installPackage(await packRepository(folder));
});
after(() => rm(folder, { recursive: true, force: true }));

/** Uses V8 coverage because, unlike a timing, the count does not depend on machine load. */
async function countExecutedFunctions(...args: readonly string[]): Promise<number> {
  const coverage = await mkdtemp(join(folder, 'coverage-'));
  const env = outsideEnvironment({ NODE_V8_COVERAGE: coverage });
  await run(process.execPath, ['node_modules/telltale/scripts/telltale.mjs', ...args], { cwd: app.folder, env });
  const [report = ''] = globSync(join(coverage, '*.json'));
  const { result } = JSON.parse(await readFile(report, 'utf8')) as Profiler.TakePreciseCoverageReturnType;
  const loaded = result.filter(({ url }) => url.startsWith('file:')).flatMap(({ functions }) => functions);
  return loaded.filter(({ ranges }) => ranges[0]?.count !== 0).length;
}

test('npm pack in a fresh clone makes the package, with all that it needs and nothing else', async () => {
  const needless = /\.test\.|\.map$|(?<!\.d)\.ts$|^(dist\/)?(tests|measure|generate)\//;
  const files = await app.listFiles();
  assert.deepEqual(
    files.filter((file) => needless.test(file)),
    [],
    'more travels than it needs',
  );
  for (const file of [
    'dist/bundles/scripts/start.js',
    'dist/site/index.html',
    'dist/site/downloads/Telltale.zip',
    'dist/site/downloads/telltale.py',
    'clients/arduino/src/Telltale.h',
    'clients/js/dist/index.d.ts',
    'clients/python/telltale.py',
  ])
    assert.ok(files.includes(file), `${file} is missing`);
});

test('the bundles are ASCII, because any other character doubles the memory for their source', async () => {
  const bundles = globSync(join(app.folder, 'node_modules/telltale/dist/bundles/**/*.js'));
  assert.notEqual(bundles.length, 0);
  for (const bundle of bundles) assert.ok(isAscii(await readFile(bundle)), bundle);
});

test('help is quick, because it loads none of the commands', async () => {
  const functions = await countExecutedFunctions('--help');
  assert.ok(functions > 0 && functions < MAX_HELP_FUNCTIONS, `help runs ${functions} functions`);
});

test('installed in an empty folder, it runs at once: a device, a rule, an alert', async () => {
  await app.raiseAlert();
});

test('the installed package has the C library, its ports and its manifests, but not its tests', async () => {
  const files = (await app.listFiles()).filter((file) => file.startsWith('clients/c/'));
  const project = 'ports/esp-idf/seismic-node';
  for (const file of [
    'CMakeLists.txt',
    'library.json',
    'src/node.c',
    'ports/linux/port.c',
    `${project}/sdkconfig.defaults`,
  ])
    assert.ok(files.includes(`clients/c/${file}`), `${file} is missing`);
  assert.deepEqual(
    files.filter((file) => /\/tests?\//.test(file)),
    [],
  );
});

test('the installed package has the earthquake rules', async () => {
  assert.ok((await app.listFiles()).includes('deploy/rules/earthquake.json'));
});

test('the installed package has the gateway and its systemd unit', async () => {
  assert.ok((await app.listFiles()).includes('deploy/systemd/telltale-gateway.service'), 'the unit is missing');
  const args = ['node_modules/telltale/scripts/telltale.mjs', 'gateway', '--data', join(folder, 'gateway')];
  await assert.rejects(run(process.execPath, args, { cwd: app.folder, env: outsideEnvironment() }), {
    code: 2,
    stderr: /no gateway is set up in .*: add a gateway in the console/,
  });
});
