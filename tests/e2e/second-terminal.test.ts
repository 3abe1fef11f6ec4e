import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runTelltale } from '../support/command-line.ts';
import { assertFinds, diagnose } from '../support/doctor.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';

test('commands in a second terminal describe the running installation', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-second-terminal-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, 'settings.env');
  await writeFile(file, '\uFEFFTELLTALE_BROADCASTER_PUBLIC=false\r\nTELLTALE_WORKER_KEEP_READINGS_DAYS=9\r\n');
  const plain = { TELLTALE_DEV_DIR: folder };
  const shell = {
    ...plain,
    ...(await findPlatformPorts()),
    TELLTALE_WORKER_KEEP_READINGS_DAYS: '2',
    TELLTALE_API_PUBLIC_URL: 'https://telltale.test',
  };
  await using started = await npmStart(['--no-sim'], shell);
  assert.match(started.link, /^https:\/\/telltale\.test\/#welcome=/);
  assert.match((await runTelltale(['accounts', 'link'], plain)).stdout, /^https:\/\/telltale\.test\/#welcome=/);
  assert.match((await runTelltale(['retention'], plain)).stdout, /^readings +2 days/m);

  for (const env of [plain, shell]) {
    const { ok, checks } = await diagnose(env);
    assert.ok(ok, JSON.stringify(checks));
    const found = (name: string) => checks.flatMap((each) => (each.check === name ? each.found : [])).join('\n');
    assert.equal(found('settings'), 'the running services accepted their settings');
    assert.match(found('health'), /^setup step: no notification channel yet/m);
    assert.match(found('exposure'), /every alert needs a token/);
    assert.doesNotMatch(found('exposure'), /get every alert/);
  }

  await appendFile(file, 'TELLTALE_WORKER_KEEP_HOUR_DAYS=1\r\n');
  const edited = await diagnose(plain);
  assertFinds(edited, 'settings', 'warning', { found: /settings\.env has changed/, fix: /restart/ });
  assertFinds(edited, 'settings', 'problem', { found: /KEEP_HOUR_DAYS/, fix: /did you mean/ });

  await started.stop();
  await writeFile(file, 'TELLTALE_BROADCASTER_PUBLIC=false\nTELLTALE_API_PUBLIC_URL=https://telltale.test\n');
  const { checks } = await diagnose(plain);
  assert.deepEqual(
    checks.filter(({ check, level }) => check === 'settings' && level !== 'ok'),
    [],
  );
});
