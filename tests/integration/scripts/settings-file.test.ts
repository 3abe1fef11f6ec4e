import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { mergeSettingsFile } from '../../../platform/config/settings-file.ts';
import { writeMovedMarker, assertDataNotMoved } from '../../../runtime/settings/moved-marker.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { runDeadLetters, runTelltale } from '../../support/command-line.ts';

async function createDataFolder(t: TestContext, settings: string) {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-settings-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'settings.env'), settings);
  return { TELLTALE_DEV_DIR: folder };
}

test('the settings file may have a BOM, CRLF, comments, quotes and export', async (t) => {
  const env = await createDataFolder(t, '\uFEFFA=1\r\n\r\n# comment\r\nexport B="x#y"\r\n C = 3 # days\r\nD=\r\n');
  assert.deepEqual(mergeSettingsFile(env), { ...env, A: '1', B: 'x#y', C: '3', D: '' });
});

test('a comment ends at a carriage return, so the settings after it are read', async (t) => {
  const env = await createDataFolder(t, '# comment\rA=1\rB=2\r');
  assert.deepEqual(mergeSettingsFile(env), { ...env, A: '1', B: '2' });
});

test('the environment wins, whether a setting is given as NAME or NAME_FILE', async (t) => {
  const env = { ...(await createDataFolder(t, 'A=file\nB_FILE=/b\nC=file\n')), A: 'env', B: 'env', C_FILE: '/c' };
  assert.deepEqual(mergeSettingsFile(env), env);
});

test('a malformed line is refused by its number, without showing its secret', async (t) => {
  for (const line of ['NAME secret', 'NAME="secret', 'NAME=secret#1', 'TELLTALE_DEV_DIR=secret']) {
    const env = await createDataFolder(t, `A=1\n${line}\nB=2\n`);
    for (const run of [await runTelltale(['devices', 'list'], env), await runDeadLetters(['list'], env)]) {
      assert.equal(run.code, 1);
      assert.match(run.stderr, /settings\.env, line 2: /);
      assert.doesNotMatch(run.stderr, /secret/);
    }
  }
});

test('the command line reads the settings file', async (t) => {
  const run = await runTelltale(['devices', 'list'], await createDataFolder(t, 'DATABASE_URL=no-url\n'));
  assert.match(run.stderr, /DATABASE_URL.*no-url|DATABASE_URL: /);
});

test('a moved installation starts only with both URLs, until the marker is deleted', async (t) => {
  const env = await createDataFolder(t, '');
  const urls = { DATABASE_URL: 'postgres://127.0.0.1/telltale', REDIS_URL: 'redis://127.0.0.1' };
  const start = (given: object) => () => assertDataNotMoved(parseStackSettings({ ...env, ...given }));
  await writeMovedMarker(env.TELLTALE_DEV_DIR);
  assert.throws(start({}), /DATABASE_URL and REDIS_URL are not set[^]*settings\.env[^]*delete .*moved/);
  assert.throws(start({ DATABASE_URL: urls.DATABASE_URL }), /but REDIS_URL is not set/);
  assert.doesNotThrow(start(urls));
  await rm(join(env.TELLTALE_DEV_DIR, 'moved'));
  assert.doesNotThrow(start({}));
});
