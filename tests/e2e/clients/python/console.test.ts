import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFile, mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  choose,
  click,
  fill,
  openConsoleBrowser,
  press,
  saveLimit,
  shows,
  textOf,
} from '../../../support/console-browser.ts';
import { paste } from '../../../support/paste.ts';
import { startPlatform } from '../../../support/platform.ts';

test('one paste from the console leads to an alert, and works again for replaced hardware', async () => {
  await using platform = await startPlatform();
  await platform.start('api');
  const home = join(platform.folder, 'my home');
  await mkdir(home);
  execFileSync('git', ['init', '--quiet'], { cwd: home });
  await using browser = await openConsoleBrowser(platform.consoleUrl);
  const page = await browser.open(await platform.createWelcomeLink());
  const copy = async (): Promise<string> => {
    await click(page, 'Or do it all with one paste');
    await shows(page, 'python3 sensor.py', '.one-paste code');
    return await textOf(page, '.one-paste code');
  };

  await browser.go(page, '/devices#add');
  await fill(page, 'Device ID', 'shelf:1');
  await click(page, 'Add device');
  const commands = await copy();
  const devices = join(home, 'telltale-devices');
  const folder = join(devices, 'shelf+1');
  {
    await using _script = paste(commands, home);
    await shows(page, 'First reading received Temperature 21.5 °C To try an alert', '.wait');
  }
  await click(page, 'Set a limit');
  await press(page, 'Freezer');
  await choose(page, 'Delay', '0 s');
  await shows(page, 'already beyond this limit', 'dialog');
  await saveLimit(page);
  await shows(page, '21.5 °C Severe Temperature out of range Set a limit', '.wait');
  await appendFile(join(folder, 'sensor.py'), '# My edit\n');
  {
    await using script = paste(commands.replace(', 21.5,', ', 6.5,'), home);
    await shows(page, '6.5 °C Severe Temperature out of range', '.wait');
    assert.match(script.output(), /Moved your earlier sensor\.py to .*sensor\.py\.old-/);
  }
  const backup = (await readdir(folder)).find((name) => name.startsWith('sensor.py.old-')) ?? assert.fail('no backup');
  assert.match(await readFile(join(folder, backup), 'utf8'), /My edit/);

  await click(page, 'View device');
  await press(page, 'Replace hardware');
  await click(page, 'Revoke keys and create token');
  await click(page, 'Start again from example code');
  await using script = paste((await copy()).replace(', 21.5,', ', 7.5,'), home);
  assert.equal(
    await shows(page, /First reading received Temperature [\d.]+/, '.wait'),
    'First reading received Temperature 7.5',
  );
  assert.match(script.output(), /Moved your earlier .*shelf\+1 to .*shelf\+1\.old-/);
  assert.equal((await readdir(devices)).length, 2, 'the old folder is kept');
  assert.equal(execFileSync('git', ['status', '--porcelain'], { cwd: home, encoding: 'utf8' }), '');
});
