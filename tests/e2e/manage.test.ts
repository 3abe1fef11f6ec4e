import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import type { Page } from 'puppeteer-core';
import { says, type ConsoleBrowser } from '../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  chooseTemplate,
  click,
  countColoursOfMap,
  enableMaps,
  fill,
  openConsoleBrowser,
  press,
  textOf,
  type,
} from '../support/console-browser.ts';
import { eventually } from '../support/eventually.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';

/** Of the newcomer, who sees everything; in the zone Kitchen. */
const OWN = 'fridge-1';
/** In the zone North, which the viewer sees. */
const OTHER = 'north-1';

let platform: TestPlatform;
let browser: ConsoleBrowser;
let ana: Page;
const apiKeys = new Map<string, string>();

before(async () => {
  platform = await startPlatform();
  await Promise.all([platform.start('api'), platform.start('jobs')]);
  await symlink(resolve('examples'), join(platform.folder, 'examples'));
  browser = await openConsoleBrowser(platform.consoleUrl);
  ana = await browser.open(await platform.createWelcomeLink());
  await says(ana, 'No devices yet');
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

/** In the folder of Telltale, as somebody who copies a command. */
async function runInShell(commands: string): Promise<string> {
  const env = { ...process.env, INGEST_URL: platform.ingestUrl };
  const { stdout } = await promisify(execFile)('bash', ['-euc', commands], { cwd: platform.folder, env });
  return stdout.trim();
}

async function enrol(device: string, token: string): Promise<void> {
  apiKeys.set(device, await runInShell(`examples/device.sh enrol ${device} ${token}`));
}

async function measure(device: string, ...celsius: readonly number[]): Promise<void> {
  const posts = celsius.map((value) => `examples/device.sh post ${device} temperature Cel ${value}`);
  await runInShell([`export API_KEY=${apiKeys.get(device) ?? ''}`, ...posts].join('\n'));
}

/** What all that fit say, each in one line. */
async function textsOf(page: Page, selector: string): Promise<readonly string[]> {
  const texts = `[...document.querySelectorAll('${selector}')].map((each) => each.innerText.replaceAll(/\\s+/g, ' ').trim())`;
  return (await page.evaluate(texts)) as string[];
}

async function choose(page: Page, name: string, content: string): Promise<void> {
  const path = join(platform.folder, name);
  await writeFile(path, content);
  await (await page.waitForSelector('input[type=file]'))?.uploadFile(path);
}

test('a newcomer adds a device, and sees its first reading', async () => {
  await browser.go(ana, '/devices#add');
  await type(ana, 'Device ID', OWN);
  await press(ana, 'Ground motion');
  await type(ana, 'Latitude', '19.43');
  await type(ana, 'Longitude', '-99.13');
  await press(ana, 'Add device');
  await ana.waitForSelector('.labels svg.qr');
  await says(ana, 'For an accelerometer, build the seismic node');
  const commands = await textOf(ana, '.add .shell code');
  assert.ok(commands.includes(await textOf(ana, '.labels code')), 'the command has the token of the QR code');
  apiKeys.set(OWN, (await runInShell(`${commands}\necho "$API_KEY"`)).split('\n').at(-1) ?? '');
  await says(ana, 'First reading received');
  await assertForEverybody(ana);
});

test('a rule made by dragging a limit shows what it would have told, is switched on, and alerts', async () => {
  await measure(OWN, 4, 5, 6, 5, 4);
  await browser.go(ana, '/rules#add');
  await chooseTemplate(ana, 'Cold chain');
  await says(ana, 'Not saved yet');
  await type(ana, 'Alert title', 'Too warm');
  await type(ana, 'For', '0');
  await says(ana, 'No alerts in 24');
  await dragLimitBelow(6);
  await says(ana, '1 alert in 24');
  await press(ana, 'Save and enable');
  await says(ana, 'Version 1 is active');

  await browser.go(ana, '/');
  await eventually(async () => {
    await measure(OWN, 9);
    assert.match(await textOf(ana, '#main'), new RegExp(`Too warm at ${OWN}`));
  });
});

/** The highest limit that the hand finds below it. */
async function dragLimitBelow(value: number): Promise<void> {
  const knob = await ana.waitForSelector('.limit-handle');
  await knob?.scrollIntoView();
  const box = await knob?.boundingBox();
  assert.ok(box);
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  const limit = async (): Promise<number> =>
    Number(await ana.evaluate(`document.querySelector('.limit-handle').getAttribute('aria-valuenow')`));
  await ana.mouse.move(x, y);
  await ana.mouse.down();
  for (let down = 5; (await limit()) >= value && down < 300; down += 5) await ana.mouse.move(x, y + down);
  await ana.mouse.up();
  assert.ok((await limit()) < value);
}

test('a zone is drawn on the map, and another one comes from a file', async () => {
  await using _maps = await enableMaps(ana);
  await browser.go(ana, '/settings/zones/new');
  await type(ana, 'Name', 'Kitchen');
  const map = await (await ana.waitForSelector('.map[aria-busy=false]'))?.boundingBox();
  assert.ok(map);
  for (const [right, down] of [
    [0.2, 0.2],
    [0.8, 0.2],
    [0.8, 0.8],
    [0.2, 0.8],
  ] as const) {
    await ana.mouse.click(map.x + right * map.width, map.y + down * map.height);
  }
  await ana.waitForFunction(`document.querySelector('textarea').value.trim().split('\\n').length === 4`);
  await press(ana, 'Save');
  await says(ana, 'Kitchen saved');

  const ring = [10, 12, 12, 10, 10].map((lon, index) => [lon, index === 0 || index === 1 || index === 4 ? 50 : 52]);
  const geometry = { type: 'Polygon', coordinates: [ring] };
  const feature = { type: 'Feature', properties: { name: 'North' }, geometry };
  await choose(ana, 'areas.geojson', JSON.stringify({ type: 'FeatureCollection', features: [feature] }));
  await says(ana, '1 zone imported');
  await eventually(async () => {
    const rows = await textsOf(ana, 'tbody tr');
    assert.deepEqual([...rows].sort(), ['Kitchen 1', 'North 0']);
  });
});

test('a table of devices says which line is wrong, and once it is mended each device has a code to print', async () => {
  await browser.go(ana, '/devices');
  await choose(ana, 'devices.csv', `id;lat;lon\n${OTHER};51;east\nnorth-2;51;11,5\n`);
  await says(ana, '1 error in the file');
  assert.deepEqual((await textsOf(ana, 'dialog tbody td')).slice(0, 2), ['2', 'lon']);
  await assertForEverybody(ana);
  await browser.go(ana, '/devices');
  await choose(ana, 'devices.csv', `id;lat;lon\n${OTHER};51;11\nnorth-2;51;11,5\n`);
  await says(ana, '2 new, 0 changed, 0 unchanged');
  await press(ana, 'Import 2 devices');
  await says(ana, '2 devices: 2 new, 0 changed');
  await press(ana, 'QR codes');
  await ana.waitForSelector('.labels li:nth-child(2) svg.qr');
  await assertForEverybody(ana);
  await enrol(OTHER, await textOf(ana, '.labels code'));
});

test('whoever is invited for one zone sees that zone alone, in every page, search, export and in what is heard', async () => {
  await browser.go(ana, '/settings/people');
  await fill(ana, 'Zones', 'Nor');
  await click(ana, 'North');
  await press(ana, 'Create invitation link');
  await ana.waitForSelector('[role=status] .command code');
  const invitation = await textOf(ana, '[role=status] .command code');

  const viewer = await browser.open('/sign-in');
  const told = await listenTo(viewer);
  await viewer.goto('about:blank');
  await viewer.goto(invitation);
  await type(viewer, 'Name', 'Vera');
  await type(viewer, 'Username', 'vera');
  await type(viewer, 'Password', 'a long walk by the sea');
  await press(viewer, 'Create account');
  await viewer.waitForSelector('.status-indicator[data-state=live]');
  await eventually(async () => {
    await measure(OTHER, 12);
    assert.match(await textOf(viewer, '#main'), new RegExp(`Too warm at ${OTHER}`));
  });

  for (const path of [
    '/alerts?view=list',
    ...['/alerts', '/devices', `/devices?text=${OWN}`, `/devices/${OTHER}`, '/devices/blind-spots', '/statistics'],
    ...['/rules', '/rules/too-warm', '/settings/people', '/settings/zones', '/settings/jobs', '/settings/channels'],
  ]) {
    await browser.go(viewer, path);
  }
  await browser.go(viewer, '/devices');
  const exported = viewer.waitForResponse((response) => response.url().endsWith('/v1/devices/export'));
  await press(viewer, 'Export');
  assert.match(await (await exported).text(), new RegExp(`^id,.*\\r\\n${OTHER},[^\\n]*\\r\\nnorth-2,[^\\n]*\\r\\n$`));

  assert.ok(told.some((text) => text.includes(OTHER)) && told.length > 20);
  const leaked = told.filter((text) => text.includes(OWN) || text.includes('Kitchen'));
  assert.deepEqual(leaked, []);
  await viewer.goto(`${platform.consoleUrl}/devices/${OWN}`);
  await says(viewer, 'This does not exist, or you have no access to it.');
  await viewer.close();
});

/** All that the API and the stream of alerts tell a page. */
async function listenTo(page: Page): Promise<readonly string[]> {
  const told: string[] = [];
  const session = await page.createCDPSession();
  await session.send('Network.enable');
  session.on('Network.webSocketFrameReceived', ({ response }) => told.push(response.payloadData));
  page.on('response', (response) => {
    if (!response.ok() || !response.url().includes('/v1/')) return;
    // Of a page that is left nobody can read the answer.
    response.text().then(
      (text) => told.push(text),
      () => undefined,
    );
  });
  return told;
}

test('the audit says who changed what, from what to what', async () => {
  await browser.go(ana, '/security/audit');
  const subject = await ana.waitForSelector('input[aria-label^="Resource"]');
  await subject?.type('rule:too-warm\n');
  await eventually(async () =>
    assert.match(await textOf(ana, '.audit tbody tr'), /admin.*Rule .+: added.*rule:too-warm rule\.add.*limit/s),
  );
  assert.ok(!(await textOf(ana, '.audit')).includes('zone.add'));
  await assertForEverybody(ana);
});

test('blind spots are where the devices that are online cannot agree', async () => {
  await browser.go(ana, '/rules#add');
  await chooseTemplate(ana, 'Earthquake');
  await says(ana, 'The network cannot reach the quorum yet.');
  await press(ana, 'Enable earthquake detection');
  await says(ana, 'Version 1 is active');
  await using _maps = await enableMaps(ana);
  await browser.go(ana, '/devices/blind-spots');
  await says(ana, 'Earthquake: no coverage');
  await says(ana, 'The quorum requires 3 independent stations within 300');
  await ana.waitForSelector('.map[aria-busy=false]');
  await eventually(async () => assert.ok((await countColoursOfMap(ana)) > 1, 'the map is empty'));
  await assertForEverybody(ana);
});

test('one tap makes a phone a device', async () => {
  await browser.go(ana, '/devices#add');
  // What the sensor of a phone tells the ana.
  await ana.evaluate(`let motions = 0;
  setInterval(() => {
    motions += 1;
    const accelerationIncludingGravity = { x: Math.abs(Math.sin(motions)) / 100, y: 0, z: 9.81 };
    dispatchEvent(new DeviceMotionEvent('devicemotion', { accelerationIncludingGravity }));
  }, 16)`);
  await click(ana, 'This phone');
  await click(ana, 'Use this phone as a sensor');
  await says(ana, 'Sending readings as my-sensor');
  await says(ana, 'First reading received');
  await click(ana, 'Stop sending readings');
});

test('no page has asked another origin, made an error or met the policy', () => {
  // The browser itself tells of what was refused, which the viewer has asked for.
  const faults = browser.faults.filter((fault) => !/status of 40[34]/.test(fault));
  assert.deepEqual(faults, []);
});
