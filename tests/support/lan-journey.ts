/** The body of `e2e/lan-access`, which runs it in a network namespace of its own. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { openChromium, PIPE } from '../../testbed/browser/chromium.ts';
import { ConsoleBrowser } from '../../testbed/browser/console-browser.ts';
import { startLoopbackServer } from '../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../testbed/stack/ntfy-arguments.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { Authenticator } from './authenticator.ts';
import { assertForEverybody, click, fill, openConsoleBrowser, press, shows, textOf } from './console-browser.ts';
import { eventually } from './eventually.ts';
import { npmStart } from './npm-start.ts';
import { findProgram } from './other-programs.ts';
import { runTelltale } from './command-line.ts';

const MACHINE = '192.168.77.1';
const CONSOLE = `http://${MACHINE}:8082`;
/** A stop and up to two starts of the whole platform, each of which other tests allow two minutes. */
const RESTART_DEADLINE_MS = 300_000;
const PASSWORD = 'a long night at the depot';

/** A browser in a second network namespace, joined to this one as if by a LAN. */
async function openPhone(folder: string) {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  await once(holder.stdout, 'data');
  const enter = `nsenter --target ${holder.pid} --net`;
  const wiring = `ip link add lan type veth peer name wifi netns ${holder.pid}
    ip address add ${MACHINE}/24 dev lan; ip link set lan up
    ${enter} sh -ec 'ip address add 192.168.77.2/24 dev wifi; ip link set wifi up; ip link set lo up'`;
  execFileSync('sh', ['-ec', wiring]);
  const wrap = async (program: string): Promise<string> => {
    const path = join(folder, 'phone-browser');
    await writeFile(path, `#!/bin/sh\nexec ${enter} ${program} "$@"\n`, { mode: 0o700 });
    return path;
  };
  const chromium = await openChromium('any', [PIPE], wrap);
  return new ConsoleBrowser(chromium, CONSOLE, 'draft', () => chromium.close().finally(() => holder.kill()));
}

async function readTopic(phone: Page, url: string): Promise<{ title: string; click?: string }[]> {
  await phone.goto(new URL('/v1/health', url).href);
  const text = String(await phone.evaluate(`fetch('${url}/json?poll=1').then((response) => response.text())`));
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as { title: string }]));
}

test('an admin sets up a phone without editing a file or restarting by hand', async () => {
  await using folder = await openScratchFolder(tmpdir(), 'lan-');
  await using phoneBrowser = await openPhone(folder.path);
  await using ntfy = await startLoopbackServer({
    program: findProgram('ntfy'),
    args: (address) => ntfyArguments(address.replace('127.0.0.1', '')),
    env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '192.168.77.0/24' },
    readyPath: '/v1/health',
  });
  const ntfyUrl = ntfy.origin.replace('127.0.0.1', MACHINE);
  const settings = { TELLTALE_DEV_DIR: join(folder.path, '.telltale') };
  await using start = await npmStart([], settings);
  await using browser = await openConsoleBrowser(new URL(start.link).origin);
  const page = await browser.open(start.link);
  const afterRestart = (text: string) => eventually(() => shows(page, text), RESTART_DEADLINE_MS);
  await assert.rejects(phoneBrowser.open('/'), /ERR_CONNECTION_REFUSED/);

  await press(page, 'Continue');
  await click(page, 'Notifications');
  await press(page, 'ntfy');
  await fill(page, 'ntfy server', ntfyUrl);
  const topic = await shows(page, /telltale(-\w{4}){4}/, '.add-phone code');
  await press(page, 'Add and send a test');
  await shows(page, `Lets every channel reach ${new URL(ntfyUrl).host}.`, '.add-phone');
  await assertForEverybody(page);
  await press(page, 'Allow this address');
  await shows(page, 'Test delivered via My phone', '.add-phone');

  await click(page, 'Use Telltale from other devices');
  await press(page, 'Set up LAN access');
  await fill(page, 'New password', PASSWORD);
  await press(page, 'Set password');
  await press(page, 'Add an authenticator');
  const authenticator = new Authenticator(await shows(page, /[A-Z2-7]{32}/, '.factors code'));
  await fill(page, 'Code', authenticator.code());
  await press(page, 'Verify');
  await shows(page, `It now has ${MACHINE}.`);
  await assertForEverybody(page);

  await fill(page, 'Address of this machine', `${MACHINE}0`);
  await press(page, 'Open LAN access');
  await shows(page, `${MACHINE}0 is not an address of this machine`);
  await fill(page, 'Address of this machine', MACHINE);

  // Another program has the console's port on the LAN, so the first attempt is undone.
  const rival = createServer().listen(8082, MACHINE);
  await press(page, 'Open LAN access');
  await afterRestart('could not start with this change, and has undone it');
  assert.doesNotMatch(await readFile(join(settings.TELLTALE_DEV_DIR, 'settings.env'), 'utf8'), /LAN_HOST/);
  rival.close();
  await press(page, 'Set up LAN access');
  await press(page, 'Open LAN access');
  await afterRestart('scan the code');
  assert.equal(await textOf(page, '.setup-body code'), CONSOLE);
  await assertForEverybody(page);

  await eventually(() => assert.match(start.output(), new RegExp(`^Console {2}${CONSOLE}`, 'm')), RESTART_DEADLINE_MS);
  const key = join(folder.path, 'cellar.pem');
  const added = await runTelltale(['devices', 'add', 'cellar', '--new-key', key], settings);
  await runTelltale(['limits', 'set', 'temperature', '--device', 'cellar', '--above', '30', '--unit', 'Cel'], settings);
  const reading = ['cellar', 'temperature', '45', 'Cel', '--key', key, '--api-key', added.stdout.trim()];
  assert.match((await runTelltale(['send', ...reading], settings)).stdout, /^202/);

  const phone = await phoneBrowser.open('/');
  const link = await eventually(async () => {
    const messages = await readTopic(phone, `${ntfyUrl}/${topic}`);
    return messages.find(({ title }) => title.includes('cellar'))?.click ?? assert.fail(JSON.stringify(messages));
  }, 60_000);
  await phone.goto(link);
  await shows(phone, /45\s°C/);
  await press(phone, 'Acknowledge');
  await shows(phone, /cknowledged by/);

  await phone.goto(CONSOLE);
  await fill(phone, 'Username', 'admin');
  await fill(phone, 'Password', PASSWORD);
  await press(phone, 'Sign in');
  await fill(phone, 'Code', authenticator.nextCode());
  await press(phone, 'Verify');
  await shows(phone, 'cellar', 'main');

  // The admin's tab is still on loopback, but an invitation must work for others.
  await click(page, 'People');
  await press(page, 'Create invitation link');
  await press(page, 'Invite without access');
  await shows(page, `${CONSOLE}/#join=`);

  await click(page, 'Setup');
  await press(page, 'Close LAN access');
  await press(page, 'Close and restart');
  await afterRestart('cannot open this console');
  await assert.rejects(phone.goto(CONSOLE), /ERR_CONNECTION_REFUSED/);
  await eventually(() => assert.equal(start.output().match(/^Console {2}/gm)?.length, 4), RESTART_DEADLINE_MS);
  await start.stop();
});
