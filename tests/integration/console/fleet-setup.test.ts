import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import type { Page } from 'puppeteer-core';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { says, visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import {
  assertForEverybody,
  click,
  countColoursOfMap,
  enableMaps,
  fill,
  openConsoleBrowser,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { IngestRegistry } from '../../support/ingest-registry.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';
import { createPersisting, persistAll, type Persisting } from '../../support/persisting.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { startIngestHere } from '../../support/running-ingest.ts';
import { runJobs } from '../../support/running-jobs.ts';

// The tests run in order: an installation without devices gets a station, zones, a table of devices and a phone.
let api: RunningApi;
let ingestUrl: string;
let persisting: Persisting;
let folder: string;
let browser: ConsoleBrowser;
let page: Page;
const opened = new AsyncDisposableStack();

before(async () => {
  const port = String(await findFreePort());
  ingestUrl = `http://127.0.0.1:${port}`;
  api = opened.use(await openApi({ TELLTALE_API_INGEST_URL: ingestUrl }));
  const { rules = [] } = RULE_TEMPLATES.find(({ id }) => id === 'earthquake') ?? {};
  await new Registry(api.stores.database).applyRules(rules.map((rule) => ruleSchema.parse({ version: 1, ...rule })));
  await new IngestRegistry(api.stores).beginLogs();
  persisting = createPersisting(api.stores);
  await projectNow(api.stores, createProjector(api.stores));
  opened.use(await startIngestHere(api.stores.server.url, { TELLTALE_INGEST_PORT: port }));
  folder = opened.use(temporaryFolderWith({})).path;
  await symlink(resolve('examples'), join(folder, 'examples'));
  await api.signInAs({ handle: 'ana', role: 'admin' });
  browser = opened.use(await openConsoleBrowser(api.url));
  page = await browser.open(`/devices#welcome=${await api.createLink('ana')}`);
});
after(() => opened.disposeAsync());

/** In the folder of Telltale, as somebody who copies a command. */
async function runInShell(commands: string): Promise<string> {
  const env = { ...process.env, INGEST_URL: ingestUrl };
  return (await promisify(execFile)('bash', ['-euc', commands], { cwd: folder, env })).stdout.trim();
}

async function upload(name: string, content: string): Promise<void> {
  const path = join(folder, name);
  await writeFile(path, content);
  await (await page.waitForSelector('input[type=file]'))?.uploadFile(path);
}

async function untilFirstReadingShown(device: string): Promise<void> {
  await eventually(async () => {
    await persistAll(persisting.loop, api.stores.redis);
    const { rowCount } = await api.stores.database.query('SELECT FROM metrics WHERE device_id = $1', [device]);
    assert.ok(rowCount, `${device} has sent nothing`);
  });
  await says(page, 'First reading received');
}

test('a station is added, and the commands that the page shows send its first reading', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await says(page, 'No devices yet');
  await click(page, 'Add a device');
  await fill(page, 'Device ID', 'school');
  await press(page, 'Ground motion');
  await type(page, 'Latitude', '19.43');
  await type(page, 'Longitude', '-99.13');
  await press(page, 'Add device');
  await page.waitForSelector('.labels svg.qr');
  await says(page, 'For an accelerometer, build the seismic node');
  const commands = await textOf(page, '.add .shell code');
  assert.ok(commands.startsWith(`export INGEST_URL=${ingestUrl}\n`), commands);
  assert.ok(commands.includes(await textOf(page, '.labels code')), 'the command has the token of the QR code');
  await runInShell(commands);
  await untilFirstReadingShown('school');
  await assertForEverybody(page);
});

test('a zone is drawn on the map, and another one comes from a file', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await using _maps = await enableMaps(page);
  await browser.go(page, '/settings/zones/new');
  await fill(page, 'Name', 'Centre');
  const map = await (await page.waitForSelector('.map[aria-busy=false]'))?.boundingBox();
  assert.ok(map);
  for (const [right, down] of [
    [0.2, 0.2],
    [0.8, 0.2],
    [0.8, 0.8],
    [0.2, 0.8],
  ] as const) {
    await page.mouse.click(map.x + right * map.width, map.y + down * map.height);
  }
  await page.waitForFunction(`document.querySelector('textarea').value.trim().split('\\n').length === 4`);
  await press(page, 'Save');
  await says(page, 'Centre saved');

  const ring = [10, 12, 12, 10, 10].map((lon, index) => [lon, index === 2 || index === 3 ? 52 : 50]);
  const geometry = { type: 'Polygon', coordinates: [ring] };
  const feature = { type: 'Feature', properties: { name: 'North' }, geometry };
  await upload('areas.geojson', JSON.stringify({ type: 'FeatureCollection', features: [feature] }));
  await says(page, '1 zone imported');
  await shows(page, /^Centre 1\nNorth 0$/, 'tbody tr');
});

test('a table of devices says which line is wrong, and once it is mended each device has a code that enrols it', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await using _jobs = await runJobs(api);
  await browser.go(page, '/devices');
  await upload('wrong.csv', 'id;lat;lon\nnorth-1;51;east\nnorth-2;51;11,5\n');
  await says(page, '1 error in the file');
  assert.deepEqual((await visibleTexts(page, 'dialog tbody td')).slice(0, 2), ['2', 'lon']);
  await assertForEverybody(page);
  await press(page, 'Close');
  await page.waitForSelector('dialog', { hidden: true });
  await upload('mended.csv', 'id;lat;lon\nnorth-1;51;11\nnorth-2;51;11,5\n');
  await says(page, '2 new, 0 changed, 0 unchanged');
  await press(page, 'Import 2 devices');
  await says(page, '2 devices: 2 new, 0 changed');
  await press(page, 'QR codes');
  await page.waitForSelector('.labels li:nth-child(2) svg.qr');
  await assertForEverybody(page);
  assert.match(await runInShell(`examples/device.sh enrol north-1 ${await textOf(page, '.labels code')}`), /^tt_/);
});

test('the audit log is filtered by a resource, and says who changed what', async () => {
  await browser.go(page, '/security?log=audit');
  await shows(page, 'device:school', '.audit');
  await (await page.waitForSelector('input[aria-label^="Resource"]'))?.type('zone:centre\n');
  await shows(page, /^[^\n]*ana.*: added.*zone:centre zone\.add.*Centre[^\n]*$/, '.audit tbody tr');
  await assertForEverybody(page);
});

test('blind spots are where the devices that are online cannot agree', async () => {
  await using _maps = await enableMaps(page);
  await browser.go(page, '/devices/blind-spots');
  await says(page, 'Earthquake: no coverage');
  await says(page, 'The quorum requires 3 independent stations within 300');
  await page.waitForSelector('.map[aria-busy=false]');
  await eventually(async () => assert.ok((await countColoursOfMap(page)) > 1, 'the map is empty'));
  await assertForEverybody(page);
});

test('one tap makes a phone a device', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await browser.go(page, '/devices#add');
  // This stands in for the phone's accelerometer.
  await page.evaluate(`{
    let motions = 0;
    setInterval(() => {
      motions += 1;
      const accelerationIncludingGravity = { x: Math.abs(Math.sin(motions)) / 100, y: 0, z: 9.81 };
      dispatchEvent(new DeviceMotionEvent('devicemotion', { accelerationIncludingGravity }));
    }, 32);
  }`);
  await click(page, 'This phone');
  await click(page, 'Use this phone as a sensor');
  await says(page, 'Sending readings as my-sensor');
  await untilFirstReadingShown('my-sensor');
  await click(page, 'Stop sending readings');
});

test('no page has made a cross-origin request, logged an error or violated the content security policy', () => {
  // No broadcaster runs here.
  assert.deepEqual(
    browser.faults.filter((fault) => !fault.includes('/ws/alerts')),
    [],
  );
});
