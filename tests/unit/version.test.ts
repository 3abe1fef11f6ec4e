import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { SOURCES } from '../../scripts/bootstrap/sources.mjs';
import { runTelltale } from '../support/command-line.ts';

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
const manifests = readdirSync('deploy/kubernetes', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.yaml'))
  .map((name) => `deploy/kubernetes/${name}`);

/** Files that repeat the version of package.json, and where. */
const COPIES: readonly (readonly [files: readonly string[], pattern: RegExp])[] = [
  [['package-lock.json'], /"name": "telltale",\s+"version": "(.+)"/g],
  [['clients/js/package.json', 'clients/c/library.json', 'clients/arduino/library.json'], /^ {2}"version": "(.+)"/gm],
  [['clients/arduino/library.properties'], /^version=(.+)/gm],
  [['clients/python/pyproject.toml'], /^version = "(.+)"/gm],
  [['clients/c/idf_component.yml'], /^version: (.+)/gm],
  [['clients/c/ports/linux/node/version.c'], /define NODE_VERSION "(.+)"/g],
  [['clients/c/ports/esp-idf/seismic-node/main/Kconfig.projbuild'], /"Firmware version"\s+default "(.+)"/g],
  [['docker-compose.yml', '.env.example'], /TELLTALE_VERSION(?::-|=)([^}\s]+)/g],
  [['deploy/docker/Dockerfile'], /-t telltale:(\S+)/g],
  [manifests, /(?:image: telltale:|name: telltale, newTag: )(\S+)/g],
  [['docs/get-started.md', 'docs/install.md'], /telltale-(\S+)\.tgz/g],
  [['CHANGELOG.md'], /^# Changelog\s+(?:## \S+ - unreleased[^]*?^)?## (\S+)/gm],
];

test('every copy of the version equals that of package.json', () => {
  for (const [files, pattern] of COPIES) {
    const found = files.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(pattern)].map((match) => match[1]));
    assert.deepEqual([...new Set(found)], [version], files.join());
  }
});

const SOURCE_FILE = /\.(?:tsx?|mjs|lua|sql|c|cpp|h|py|sh|ya?ml)$/;
const REMOVAL_MARK = /Remove in (\d+(?:\.\d+)+)/g;
const isDue = (release: string): boolean => release.localeCompare(version, 'en', { numeric: true }) <= 0;

test('no workaround is marked for removal in this version or an earlier one', () => {
  const files = [...SOURCES, 'deploy']
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`))
    .filter((file) => SOURCE_FILE.test(file) && !file.includes('/node_modules/'));
  const due = files.flatMap((file) =>
    [...readFileSync(file, 'latin1').matchAll(REMOVAL_MARK)]
      .filter(([, release = '']) => isDue(release))
      .map(([mark]) => `${file}: ${mark}`),
  );
  assert.deepEqual(due, []);
});

test('--version prints the version, and belongs to the command once one is named', async () => {
  assert.deepEqual(await runTelltale(['--version'], {}), { code: 0, stdout: `${version}\n`, stderr: '' });
  assert.match((await runTelltale(['rules', 'list', '--version'], {})).stderr, /unknown option '--version'/);
});

test('the metrics of a service name the version', async () => {
  const lines = (await createMetricsRegistry('ingest').getSingleMetricAsString('telltale_build_info')).split('\n');
  assert.equal(lines.at(-1), `telltale_build_info{version="${version}",service="ingest"} 1`);
});
