import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { quorumOf } from '../../../testbed/alerts/quorums.ts';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import {
  assertForEverybody,
  clickOn,
  countColoursOfMap,
  enableMaps,
  openConsoleBrowser,
  press,
  pressByKeyboard,
  shows,
  textOf,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { openApiOnScene, type RunningApi } from '../../support/running-api.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';
import { SHAKEN_TOWN } from '../../support/scenes/shaken-town.ts';
import { SPARSE_NETWORK } from '../../support/simulated-stations.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

const DEVICES = SPARSE_NETWORK.length;
const HEADLINE = 'Exercise: Earthquake near';

let api: RunningApi;
let browser: ConsoleBrowser;
let link: string;
let page: Page;
const opened: AsyncDisposable[] = [];
before(async () => {
  const [port, tokens] = [String(await findFreePort()), mkdtempSync(join(tmpdir(), 'telltale-api-'))];
  const alerts = { TELLTALE_API_TOKENS_DIR: tokens, TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${port}` };
  opened.push((api = await openApiOnScene(SHAKEN_TOWN, alerts)));
  const stream = { TELLTALE_BROADCASTER_PORT: port, TELLTALE_BROADCASTER_JWKS_PATH: join(tokens, 'jwks.json') };
  opened.push(await startBroadcasterHere(api.stores.server.url, stream), await startStoringAlerts(api.stores));
  await api.signInAs({ handle: 'ana', role: 'admin' });
  link = `/#welcome=${await api.createLink('ana')}`;
  opened.push((browser = await openConsoleBrowser(api.url)));
});
after(async () => {
  for (const each of opened.reverse()) await each[Symbol.asyncDispose]();
});

const untilDevicesListed = (on: Page) =>
  on.waitForFunction(`document.querySelectorAll('.on-map li').length === ${DEVICES}`);

test('the sign-in link opens a map with all devices, which are also listed beside it', async () => {
  page = await browser.open('/sign-in');
  await using _maps = await enableMaps(page);
  await page.goto(api.url + link);
  await shows(page, `${DEVICES} of ${DEVICES} online`);
  assert.equal(await page.evaluate('location.hash'), '', 'the code stays in the address');
  await says(page, HEADLINE);
  await clickOn(page, '.foot summary');
  await untilDevicesListed(page);
  await page.waitForFunction(`document.querySelectorAll('svg.overlay g').length >= ${DEVICES}`);
  await page.waitForSelector('.map[aria-busy=false]');
  assert.ok((await countColoursOfMap(page)) > 1, 'the map is empty');
});

test('the list of devices is still open after the server could not list the alerts for a moment', async () => {
  const other = await browser.open('/sign-in');
  // The page asks for the alerts every half second instead of every half minute.
  await other.evaluateOnNewDocument(`{
    const [later, ask] = [setTimeout, fetch];
    window.setTimeout = (run, ms, ...rest) => later(run, ms === 30000 ? 500 : ms, ...rest);
    window.fetch = (url, init) => (window.fails && /alerts\\?/.test(url) ? Promise.reject(new TypeError()) : ask(url, init));
  }`);
  await other.goto(`${api.url}/#welcome=${await api.createLink('ana')}`);
  await clickOn(other, '.foot summary');
  await untilDevicesListed(other);
  await other.evaluate('window.fails = true');
  await says(other, 'The server cannot list alerts right now.');
  await other.evaluate('window.fails = false');
  await untilDevicesListed(other);
  await other.close();
});

test('an earthquake is acknowledged by keyboard alone, and another console sees that at once', async () => {
  const other = await browser.open(`/#welcome=${await api.createLink('ana')}`);
  await says(other, HEADLINE);
  await other.waitForSelector('.status-indicator[data-state=live]');
  // A hidden page does not poll, so only the alert stream can update it.
  await other.evaluate(`void Object.defineProperty(document, 'visibilityState', { value: 'hidden' })`);
  // Undo is in a toast, whose eight seconds a busy machine can spend on tabbing to it.
  await page.evaluate(`window.realSetTimeout = setTimeout;
    void (window.setTimeout = (run, ms, ...rest) => (ms === 8000 ? 0 : realSetTimeout(run, ms, ...rest)))`);
  await pressByKeyboard(page, 'Acknowledge');
  await says(other, 'Acknowledged by you');
  await pressByKeyboard(page, 'Undo');
  await page.evaluate('void (window.setTimeout = realSetTimeout)');
  await Promise.all([page.waitForSelector('.alert-card'), other.waitForSelector('.alert-card')]);
  await other.close();
  await assertForEverybody(page);
});

test("an alert's page shows its votes and what each station measured", async () => {
  await browser.go(page, String(await page.evaluate(`document.querySelector('.alert-card h2 a').pathname`)));
  await page.waitForSelector('.votes li svg path.trace');
  await page.waitForSelector('.section svg path.trace');
  await assertForEverybody(page);
});

test('the other pages of a seismic network are accessible', async () => {
  for (const path of ['/alerts', '/devices/dev-1', '/devices#add', '/statistics', '/settings/people']) {
    await browser.go(page, path);
    await assertForEverybody(page);
  }
});

test('every page shows the active alert once, and an admin starts and ends a public drill and an exercise', async () => {
  await browser.go(page, '/drills');
  await shows(page, HEADLINE, '.alert-strip');
  const earthquakePath = String(await page.evaluate(`document.querySelector('.alert-strip a').pathname`));
  await eventually(async () => assert.match(await page.title(), /^\(1 exercise\) Drills/));
  await page.waitForSelector('.nav a[href="/alerts"][data-count="1"]');
  await page.evaluate(`void (OscillatorNode.prototype.stop = () => void (window.sounds = (window.sounds ?? 0) + 1))`);
  await clickOn(page, '.user-menu summary');
  await clickOn(page, '.user-menu input[type=checkbox]:not(:checked)');
  await clickOn(page, '.user-menu summary');
  await press(page, 'Start a drill');
  await page.waitForSelector('dialog[open]');
  await page.select('dialog select', 'public');
  await shows(page, 'no siren will sound', 'dialog');
  await assertForEverybody(page);
  await clickOn(page, 'dialog input[name=at_night]');
  await press(page, 'Start public drill');
  await shows(page, /Exercise: Earthquake.*shaking expected in .* (in \d+\ss|now).*1 more/s, '.alert-strip');
  await page.waitForFunction('window.sounds === 2');
  await press(page, 'End public drill');
  await shows(page, 'Ended early');
  // The drill's title starts like the earthquake's, and stays in the strip until the stream reports its end.
  const earthquakeLink = `.alert-strip a[href="${earthquakePath}"]`;
  await shows(page, HEADLINE, earthquakeLink);
  await browser.load(page, '/drills?magnitude=7&lat=16.2&lon=-98&depth_km=15');
  await shows(page, 'The public page shows it at once', 'dialog');
  await press(page, 'Switch the public page on');
  await page.waitForSelector('dialog ::-p-text(The public page is off)', { hidden: true });
  await page.waitForSelector('dialog .btn.main:enabled');
  await clickOn(page, 'dialog input[name=at_night]');
  await press(page, 'Play as an exercise');
  await press(page, 'End exercise');
  await shows(page, /Exercise\s+Ended early/);
  await browser.go(page, '/alerts');
  await clickOn(page, earthquakeLink);
  await page.waitForSelector('.alert-strip', { hidden: true });
});

test('the wave of a new earthquake moves across the map', async () => {
  await using _maps = await enableMaps(page);
  await browser.go(page, '/');
  await page.waitForSelector('.map[aria-busy=false]');
  await new AlertLog(api.stores.redis).append(transitionRequest('raised', 1, quorumOf('earthquake', 'new')), FENCE);
  await page.waitForSelector('.map path[fill="url(#wave)"]');
  await assertWaveMovesSmoothly(page);
  await page.close();
});

test("the timeline has earthquakes in their rule's lane, and follows the stream", async () => {
  const watcher = await browser.open(`/alerts?status=practice#welcome=${await api.createLink('ana')}`);
  await shows(watcher, /Not tied to one device.*Earthquake/s, '.timeline-lanes');
  assert.equal(await textOf(watcher, '.periods [aria-pressed=true]'), '30 days');
  await watcher.waitForSelector('.status-indicator[data-state=live]');
  // A hidden page does not poll, so only the alert stream can update it.
  await watcher.evaluate(`void Object.defineProperty(document, 'visibilityState', { value: 'hidden' })`);
  const next = {
    ...quorumOf('earthquake', 'next'),
    rule: 'second',
    headline: 'Aftershock',
    status: 'Exercise',
  } as const;
  await new AlertLog(api.stores.redis).append(transitionRequest('raised', 2, next), FENCE);
  await watcher.waitForSelector('.incident-bar[aria-label^=Aftershock]');
  await watcher.close();
});

/** With reduced motion, the wave takes one step a second. A machine that draws few frames gets more time. */
async function assertWaveMovesSmoothly(from: Page): Promise<void> {
  // At this zoom the wave stays on the map, and moves by several pixels a second.
  await clickOn(from, '.zoom button:last-child');
  await from.emulateMediaFeatures([]);
  const isSmooth = await from.evaluate(`new Promise((resolve) => {
    const steps = new Set();
    const times = [];
    let frames = 0;
    let inARow = 0;
    const look = (nowMs) => {
      frames += 1;
      const step = document.querySelector('.map path[fill="url(#wave)"]')?.getAttribute('d');
      inARow = steps.has(step) ? 0 : inARow + 1;
      if (inARow > 0) times.push(nowMs);
      steps.add(step);
      // A step in each frame, or in some stretch more than one a second can make.
      if (inARow > 6 || times.some((atMs, index) => times.length - index > 5 + (nowMs - atMs) / 1000)) resolve(true);
      else if (nowMs - times[0] > 10_000 && frames > 100) resolve(false);
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  })`);
  assert.equal(isSmooth, true, 'the wave takes no more than a step a second');
}

test('no page has made a cross-origin request, logged an error or violated the content security policy', () => {
  assert.deepEqual(browser.faults, []);
});

test('the sign-in link works once', async () => {
  const late = await browser.open(link);
  await says(late, 'This link has been used or has expired.');
  await assertForEverybody(late);
});
