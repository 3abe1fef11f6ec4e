import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { readRules } from '../../cli/rules-file.ts';
import {
  assertForEverybody,
  countColoursOfMap,
  openConsoleBrowser,
  pressByKeyboard,
  says,
  type ConsoleBrowser,
} from '../support/console-browser.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { startFleet } from '../support/simulated-fleet.ts';

const DEVICES = 20;
/** Before it devices learn what is quiet. */
const QUAKE_AFTER_S = 12;

let platform: TestPlatform;
let browser: ConsoleBrowser;
let link: string;
/** Signed in by the link. */
let page: Page;
/** Somebody else's. */
let other: Page;
/** Address of the earthquake. */
let alert: string;
const opened: AsyncDisposable[] = [];
before(async () => {
  platform = await startPlatform();
  opened.push(platform);
  // Its alerts end later: on a slow machine all of the tests take longer than an earthquake.
  const rules = readRules('deploy/demo/rules.json').map((rule) =>
    rule.kind === 'quorum' ? { ...rule, clear_after_s: 600 } : rule,
  );
  await Promise.all([platform.start('api'), platform.register((registry) => registry.applyRules(rules))]);
  [link, browser] = await Promise.all([platform.createWelcomeLink(), openConsoleBrowser(platform.consoleUrl)]);
  opened.push(browser);
  const quake = ['--scenario', 'quake', '--quake-after', String(QUAKE_AFTER_S)];
  opened.push(await startFleet(platform, ['--devices', String(DEVICES), '--rate', '1', '--duration', '0', ...quake]));
});
after(async () => {
  for (const each of opened.reverse()) await each[Symbol.asyncDispose]();
});

test('the link signs in to a map with all devices, which the list beside it has too', async () => {
  page = await browser.open(link);
  await says(page, `${DEVICES} of ${DEVICES} devices online`);
  assert.equal(await page.evaluate('location.hash'), '', 'the code stays in the address');
  await says(page, 'No active alerts');
  await page.locator('.foot summary').click();
  await page.waitForSelector('.on-map li');
  assert.equal(await page.$$eval('.on-map li', (items) => items.length), DEVICES);
  await page.waitForFunction(`document.querySelectorAll('svg.overlay g').length >= ${DEVICES}`);
  await page.waitForSelector('.map[aria-busy=false]');
  assert.ok((await countColoursOfMap(page)) > 1, 'the map is empty');
});

test('the wave of an earthquake runs over the map', async () => {
  // Before what takes long: it leaves the map after two minutes.
  other = await browser.open(await platform.createWelcomeLink());
  await says(other, 'Exercise: Earthquake near');
  await other.waitForSelector('.map path[fill="url(#wave)"]');
  await assertWaveRuns(other);
});

test('pages are for everybody: in both themes, on a phone, with a screen reader', async () => {
  await browser.load(other, '/devices');
  await assertForEverybody(other);
  for (const path of ['/devices#add', '/devices/sim-0001', '/statistics', '/settings/people']) {
    await browser.go(other, path);
    await assertForEverybody(other);
  }
});

test('whoever uses the keyboard alone takes an earthquake on as it happens, which others see at once', async () => {
  await says(page, 'Exercise: Earthquake near');
  await browser.go(other, '/');
  await says(other, 'Exercise: Earthquake near');
  await other.waitForSelector('.status-indicator[data-state=live]');
  alert = String(await other.evaluate(`document.querySelector('.alert-card h2 a').pathname`));

  // A hidden page does not poll, so only the alert stream can update it.
  await other.evaluate(`void Object.defineProperty(document, 'visibilityState', { value: 'hidden' })`);
  await pressByKeyboard(page, 'Acknowledge');
  await says(other, 'Acknowledged by you');
  await pressByKeyboard(page, 'Undo');
  await Promise.all([page.waitForSelector('.alert-card'), other.waitForSelector('.alert-card')]);
  await other.close();
});

/** Smoothly: whoever asks for less motion sees a step a second. A machine that draws few frames gets more time. */
async function assertWaveRuns(from: Page): Promise<void> {
  // So far out that it stays on the map, and so near that it moves by several dots a second.
  await from.click('.zoom button:last-child');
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

test('so are those with an earthquake on them', async () => {
  await assertForEverybody(page);
  await browser.go(page, '/alerts');
  await assertForEverybody(page);
});

test('the page of an alert shows its votes and what each of them has measured', async () => {
  await browser.go(page, alert);
  await page.waitForSelector('.votes li svg path.trace');
  await page.waitForSelector('.section svg path.trace');
  await assertForEverybody(page);
});

test('whoever opens the console on a phone makes it a device by a tap', async () => {
  await browser.go(page, '/devices#add');
  // What the sensor of a phone tells the page.
  await page.evaluate(`setInterval(() => {
    const accelerationIncludingGravity = { x: Math.random() / 100, y: 0, z: 9.81 };
    dispatchEvent(new DeviceMotionEvent('devicemotion', { accelerationIncludingGravity }));
  }, 16)`);
  await page.click('::-p-text(This phone)');
  await page.click('::-p-text(Use this phone as a sensor)');
  await says(page, 'Sending readings as my-sensor');
  await says(page, 'First reading received');
  await page.click('::-p-text(Stop sending readings)');
});

test('no page has asked another origin, made an error or met the policy', () => {
  assert.deepEqual(browser.faults, []);
});

test('the link works once', async () => {
  const late = await browser.open(link);
  await says(late, 'This link has been used or has expired.');
  await assertForEverybody(late);
});
