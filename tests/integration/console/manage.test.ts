import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { says, untilLoaded, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { assertForEverybody, chooseTemplate, openConsoleBrowser, press, type } from '../../support/console-browser.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let api: RunningApi;
let jobs: AsyncDisposable;
let browser: ConsoleBrowser;
/** Two people, each in a browser of their own, at the same rule. */
let ana: Page;
let ben: Page;

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const shaking = thresholdRule({ id: 'shaking', scope: { metrics: ['x'] }, limit: 50, clear_limit: 5 });
  const region = await ObservedRegion.open(api.stores, [shaking]);
  const nowMs = Date.now();
  const readings = Array.from({ length: 50 }, (_, index) =>
    numberReading('x', (nowMs - index * 1000) * 1000, index + 10),
  );
  await region.send({
    device: 'north-1',
    readings: [...readings, numberReading('temperature', nowMs * 1000, 7, 'Cel')],
  });
  await region.sumUp();
  jobs = await runJobs(api);
  browser = await openConsoleBrowser(api.url);
  const signIn = async (handle: string): Promise<Page> => {
    await api.signInAs({ handle, role: 'admin' });
    const page = await browser.open(`/rules/shaking#welcome=${await api.createLink(handle)}`);
    await untilLoaded(page);
    return page;
  };
  [ana, ben] = [await signIn('ana'), await signIn('ben')];
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await jobs[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const limitOf = async (page: Page): Promise<number> =>
  Number(await page.evaluate(`document.querySelector('.limit-handle').getAttribute('aria-valuenow')`));

test('a limit is dragged over what the devices have measured, and shows what it would have told', async () => {
  await says(ana, '1 alert in 24');
  await (await ana.waitForSelector('.limit-handle'))?.scrollIntoView();
  const box = await (await ana.$('.limit-handle'))?.boundingBox();
  assert.ok(box);
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await ana.mouse.move(x, y);
  await ana.mouse.down();
  await ana.mouse.move(x, y - 260, { steps: 3 });
  await ana.mouse.up();
  assert.ok((await limitOf(ana)) > 59);
  await says(ana, 'No alerts in 24');
  await says(ana, '1 fewer than version 1');
  await says(ana, 'No longer raised');
});

test('the second of two people who change one rule is told what changed, and loses nothing typed', async () => {
  const typed = await limitOf(ana);
  await type(ben, 'Alert title', 'The tower shakes');
  await press(ben, 'Save changes');
  await says(ben, 'Version 2 is active');
  await ben.close();

  await press(ana, 'Save changes');
  await says(ana, 'another user has saved version 2');
  await says(ana, 'The tower shakes');
  assert.equal(await limitOf(ana), typed);
  await press(ana, 'Save changes');
  await says(ana, 'Version 3 is active');
  const token = await api.signInAs({ handle: 'cleo' });
  const { definition } = (await api.ask('GET', '/v1/rules/shaking', { token })).body as { definition: object };
  const { headline, limit } = definition as { headline: string; limit: number };
  assert.deepEqual([headline, limit], ['The tower shakes', typed]);
});

test('a rule from a template is backtested as a draft, can be saved disabled, says so, and is enabled later', async () => {
  await browser.go(ana, '/rules#add');
  await chooseTemplate(ana, 'Cold chain');
  await says(ana, 'Not saved yet');
  await type(ana, 'For', '0');
  await says(ana, 'No alerts in 24');
  await type(ana, 'Upper limit', '6');
  await says(ana, '1 alert in 24');
  await press(ana, 'Save without enabling');
  await says(ana, 'Disabled: raises no alerts');
  await press(ana, 'Enable');
  await says(ana, 'Version 2 is active');
});

test('rules and zones are for everybody', async () => {
  for (const path of ['/rules', '/rules/shaking', '/settings/zones', '/settings/zones/new']) {
    await browser.go(ana, path);
    await assertForEverybody(ana);
  }
});
