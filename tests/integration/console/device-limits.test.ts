import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { limitInputSchema } from '../../../contracts/api/limits.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { listLimits } from '../../../control/alerting/limits/list-limits.ts';
import { setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { findVisibleRule } from '../../../control/alerting/rules/visible-rules.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { saveDescriptions } from '../../../control/fleet/metrics/value-units.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { getHealthMonitor } from '../../../control/system/health/monitor.ts';
import { WORKER_STREAMS } from '../../../core/health/finding.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { visibleText, visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import {
  assertForEverybody,
  choose,
  chooseTemplate,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
  type,
} from '../../support/console-browser.ts';
import { ADMIN, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let api: RunningApi;
let region: ObservedRegion;
let browser: ConsoleBrowser;
let page: Page;

before(async () => {
  api = await openApi();
  region = await ObservedRegion.open(api.stores);
  const pack = (device: string, value: number) => ({
    device,
    readings: [
      numberReading('temperature', Date.now() * 1000, value, 'Cel'),
      numberReading('battery', Date.now() * 1000, 0.87, '/'),
      ...['a', 'b', 'c'].map((metric) => numberReading(metric, Date.now() * 1000, 1, 'V')),
      { metric: metricName('state'), timeUs: Date.now() * 1000, unit: undefined, value: `<i>${'defrost'.repeat(30)}` },
    ],
  });
  await region.send(pack('north-1', 4), pack('south-1', -19));
  const certificate = { certificate: 'C-1', calibrated_on: '2025-01-01', due_on: '2099-01-01' };
  resultOf(
    await recordCalibration(api.stores, ADMIN, 'south-1', { metric: 'temperature', offset: -0.5, ...certificate }),
  );
  await api.stores.database.query(`UPDATE calibrations SET in_force_from = in_force_from - interval '1 hour'`);
  await api.signInAs({ handle: 'ana', role: 'operator' });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/rules#welcome=${await api.createLink('ana')}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

/** Delays the matching requests until `release()`. */
const hold = (urls: RegExp) =>
  page.evaluate(`{
    const [send, held] = [fetch, Promise.withResolvers()];
    window.fetch = async (url, init) => (${String(urls)}.test(url) && (await held.promise), send(url, init));
    window.release = () => ((window.fetch = send), held.resolve());
  }`);

test('a template warns of the freezer, and a save finishes after leaving the page', async () => {
  await chooseTemplate(page, 'Cold chain');
  await shows(page, /1 device is already outside.* south-1 −19.5 °C outside the limits .* north-1 4 °C/, '.watched');
  await hold(/rule-sets$/);
  await press(page, 'Save and enable');
  await browser.go(page, '/devices');
  await page.evaluate('release()');
  await shows(page, 'The rule is enabled');
  assert.equal(new URL(page.url()).pathname, '/devices');
});

test('the device page leads with the value and sets limits, and the rules state their conditions', async () => {
  await browser.go(page, '/devices/south-1');
  await shows(page, /^Temperature −19.5 °C below 2 °C .*87 %.* No rule raises/, '.current-values');
  await shows(page, /A 1 V B 1 V C 1 V State <i>defrost/, '.current-values');
  await shows(page, /^State .*<i>defrost/, '.text-history');
  assert.doesNotMatch(await visibleText(page), /Station code|Signing keys|Clock offset/);
  await assertForEverybody(page);
  await press(page, 'State');
  await shows(page, /<i>defrost.* A text value cannot have a limit/, 'dialog');
  await page.keyboard.press('Escape');
  await press(page, 'Temperature');
  await type(page, 'or below', '9');
  await shows(page, 'The lower limit must be less', 'dialog');
  await type(page, 'or below', '3');
  await shows(page, 'already beyond this limit', 'dialog');
  await press(page, 'Freezer');
  await shows(page, /^(?!.*already beyond).*For this device it replaces “Temperature out of range”/, 'dialog');
  await type(page, 'What to do', 'Call Ana.');
  await assertForEverybody(page);
  await press(page, 'Save limit');
  await page.waitForSelector('.chip[title*="Allowed −25"]:not([data-beyond])');
  const { rows } = await api.stores.database.query(
    `SELECT stored_definition->'cap'->>'instruction' AS instruction FROM current_rules WHERE stored_definition ? 'limit_for'`,
  );
  assert.deepEqual(rows, [{ instruction: 'Call Ana.' }]);
  await click(page, 'Alerts');
  await click(page, 'Rules');
  await eventually(async () =>
    assert.deepEqual(await visibleTexts(page, '.rules .panel :is(h2, .rule-row > a, .rule-row > p)'), [
      ...['Offline devices', 'All devices', 'Not set'],
      ...['Temperature', 'south-1', 'Above −15 °C or below −25 °C for 10 min · 1 device'],
      ...['Other rules', 'Temperature out of range', 'Temperature · Outside 2 to 8 °C for 10 min · 1 device'],
    ]),
  );
});

test('an edited rule is not left without asking, and keeps a device typed before the suggestions load', async () => {
  await browser.go(page, '/rules/temperature-range');
  await type(page, 'Upper limit', '7');
  const asked = new Promise((resolve) => page.once('dialog', (dialog) => resolve(dialog.dismiss())));
  await click(page, 'Devices');
  await asked;
  await hold(/devices\?/);
  await fill(page, 'Only these devices', 'south-1');
  await press(page, 'Save changes');
  await page.keyboard.press('Tab');
  await page.evaluate('release()');
  await shows(page, 'south-1', '.picker-value');
  await press(page, 'Save changes');
  await shows(page, 'Version 2 is active');
  const { limit, scope } = valueOf(await findVisibleRule(api.stores, ADMIN, 'temperature-range')).definition;
  assert.deepEqual([limit, scope], [7, { metrics: ['temperature'], devices: ['south-1'] }]);
});

test('a conflict keeps the input of the device dialog, and saving again keeps the other change', async () => {
  await browser.go(page, '/devices/north-1');
  await press(page, 'Edit');
  await type(page, 'Name', 'Vaccines');
  resultOf(await updateDevice(api.stores, ADMIN, 'north-1', { site: 'Cellar' }));
  await press(page, 'Save');
  await shows(page, 'another user has changed this device', 'dialog');
  await press(page, 'Save');
  await shows(page, /Vaccines.*Cellar/);
});

test('a formula shows its result and its mistakes while it is typed, keeps its limits, and stays text', async () => {
  const timeUs = Date.now() * 1000;
  const pump = { metric: metricName('motor'), timeUs, unit: undefined, value: true };
  const [flow, depth] = [numberReading('flow', timeUs, 0, 'm3/s'), numberReading('depth', timeUs, 0.4, 'm')];
  await region.send({ device: 'south-1', readings: [pump, flow, depth] }, { device: 'north-1', readings: [flow] });
  await saveDescriptions(api.stores.database, [{ device: 'south-1', metric: 'depth', unit: 'cm', isStated: true }]);
  const pick = async (label: string, text: string): Promise<void> => {
    await fill(page, label, text);
    await shows(page, new RegExp(`^(?!Use).*${text}`), '[role=option][aria-selected=true]');
    await page.keyboard.press('Enter');
  };
  await browser.go(page, '/rules#new=dry-running-pump');
  await shows(page, 'No matching device has sent pump yet');
  await pick('Metric', 'motor');
  await shows(page, /south-1 true pump on \(1\).* flow 0 l\/min/, '.current-result');
  await shows(page, /1 device already meets .* unknown for 1 device.* south-1 true \S+ unknown/, '.watched');
  await pick('Current result for', 'north-1');
  await shows(page, /unknown pump this device has sent no value/, '.current-result');
  await pick('Current result for', 'south-1');

  await fill(page, 'Formula', 'pump <img src=x>');
  await shows(page, 'At character 14, “=” is not known here; write “==”');
  assert.deepEqual(await visibleTexts(page, '.mistake, .mistake *'), ['pump <img src=x>', '=']);
  await pick('Add an input', 'depth');
  await pick('Add an input', 'temperature');
  await fill(page, 'Formula', 'depth / flow');
  await shows(page, /unknown because the result is not a number.* depth 40 cm/, '.current-result');
  await fill(page, 'Formula', 'depth + temperature + pump');
  await fill(page, 'Unit of the result', '<i>Cel');
  await shows(page, /21.5 <i>Cel .* temperature −19.5 °C/, '.current-result');
  await type(page, 'Threshold', '30');
  await assertForEverybody(page);

  await fill(page, 'Formula', 'pump && depth > 5');
  await shows(page, 'Alert while the formula is true');
  await fill(page, 'Formula', 'pump * depth + flow');
  await type(page, 'Name', 'on');
  await page.keyboard.press('Tab');
  await press(page, 'Save and enable');
  await shows(page, 'Version 1 is active');
  await browser.go(page, '/rules');
  await shows(page, 'on * depth + flow is above 30 <i>Cel for 2 min · 1 device');
});

const definitionOf = async (id: string) => valueOf(await findVisibleRule(api.stores, ADMIN, id)).definition;

async function saveAndClose(button: string): Promise<void> {
  await page.waitForSelector('.value-foot .main:enabled');
  await press(page, button);
  await page.waitForSelector('.value-panel', { hidden: true });
}

test("a limit's address opens its panel, which also mutes, disables, backtests and removes it", async () => {
  await using _jobs = await runJobs(api);
  resultOf(await saveSite(api.stores, ADMIN, { id: 'cellar', name: 'Cellar' }));
  resultOf(await updateDevice(api.stores, ADMIN, 'north-1', { site: 'Cellar' }));
  const set = async (input: object) =>
    resultOf(await setLimit(api.stores, ADMIN, limitInputSchema.parse({ metric: 'a', ...input }))).rule;
  const exemption = await set({ device: 'north-1', exempt: true });
  const limit = await set({ site: 'cellar', above: 5 });
  await browser.load(page, `/rules/${exemption}`);
  await shows(page, /^A Cellar Above 5 V .* Vaccines Exempt\s+Offline devices/, '.rules .panel');
  await press(page, 'Remove exemption…');
  await clickOn(page, '.dialog .main');
  await shows(page, 'Exemption removed');

  await browser.go(page, `/rules/${limit}`);
  await shows(page, /^A Cellar The chart shows Vaccines/, '.value-panel');
  await clickOn(page, '.value-panel [aria-label^=Mute]');
  await clickOn(page, '.dialog .main');
  await shows(page, 'Muted until', '.value-panel');
  await type(page, 'Alert me when', '0.5');
  await click(page, 'Watched devices and backtest');
  await shows(page, /1 device is already outside.* in 24 .* version 2/, '.value-panel');
  await assertForEverybody(page);
  await press(page, 'Disable');
  await shows(page, 'Saving enables it again', '.value-panel');
  await type(page, 'Alert title', 'Cellar voltage');
  await press(page, 'Save limit');
  await shows(page, 'Limit saved');
  const { enabled, headline, definition } = valueOf(await findVisibleRule(api.stores, ADMIN, limit));
  assert.deepEqual([enabled, headline, definition['limit']], [true, 'Cellar voltage', 0.5]);

  await browser.load(page, `/rules/${limit}`);
  await press(page, 'Edit as JSON…');
  await fill(page, 'Includes schedules', JSON.stringify({ ...definition, repeat_every_s: 600 }));
  await saveAndClose('Save changes');
  assert.equal((await definitionOf(limit))['repeat_every_s'], 600);
});

test('the panel needs no device that sends the value, and only shows a limit that the user may not change', async () => {
  const { rule } = resultOf(await setLimit(api.stores, ADMIN, { metric: 'water_leak', state: 'on' }));
  await browser.go(page, `/rules/${rule}`);
  await choose(page, 'Delay', '1 min');
  await press(page, 'Save limit');
  await shows(page, 'Limit saved');
  assert.equal((await definitionOf(rule))['duration_s'], 60);

  await browser.load(page, '/rules#new=water-leak');
  await shows(page, /Select the value and set its limit(?!.*Door left open)/, '.rules .panel');
  await click(page, 'Alert when any device goes offline');
  await saveAndClose('Save limit');
  assert.equal((await definitionOf('limit-offline'))['absent_s'], 300);

  await api.signInAs({ handle: 'olga', role: 'operator', zones: ['cellar'] });
  const anasPage = page;
  page = await browser.open(`/rules/${rule}#welcome=${await api.createLink('olga')}`);
  await shows(page, /^Water leak All devices An alert is raised when .* for 1 min\./, '.value-panel');
  assert.deepEqual(await visibleTexts(page, '.value-body :is(button, input, select)'), []);
  await browser.go(page, '/rules#new=offline');
  await shows(page, /^Offline devices Cellar/, '.value-panel');
  await click(page, 'Exempt this site');
  await saveAndClose('Save exemption');
  assert.equal((await definitionOf('limit-offline-cellar'))['exempt'], true);
  await page.close();
  page = anasPage;
});

test("a site's report names the site", async () => {
  await browser.go(page, '/records?zone=cellar&show');
  await shows(page, 'Site Cellar: the devices that are there now', '.report');
});

const HUMIDITY = 'li.device:has(a[href$=north-1]) .chip[data-metric=humidity]';
const SAVE = '.value-foot .main';

const humidityLimits = async (): Promise<string[]> =>
  valueOf(await listLimits(api.stores, ADMIN, { limit: 10, metric: 'humidity' })).items.map(
    (limit) => `${limit.limit_for} ${limit.exempt ? 'exempt' : limit.above}`,
  );

/** Counts the clicks that reach the page, including those that Enter and Space stand for, but not a label's echo. */
async function countClicks(act: () => Promise<void>): Promise<number> {
  await page.evaluate(`{
    window.clicks = 0;
    window.onclick = ({ target }) => void (clicks += target.closest('label') && !target.matches('input') ? 0 : 1);
  }`);
  await act();
  await page.waitForSelector('.value-panel', { hidden: true });
  return Number(await page.evaluate('clicks'));
}

async function tabTo(selector: string): Promise<void> {
  await page.waitForSelector(selector);
  for (let steps = 0; steps < 60; steps++) {
    if (await page.evaluate(`document.activeElement.matches(${JSON.stringify(selector)})`)) return;
    await page.keyboard.press('Tab');
  }
  assert.fail(`the keyboard does not reach ${selector}`);
}

test('a limit on a humidity takes three clicks, and one more for its site, also by keyboard', async () => {
  resultOf(await updateDevice(api.stores, ADMIN, 'south-1', { site: 'Cellar' }));
  const humidities = (values: readonly number[]) =>
    values.map((value, index) =>
      numberReading('humidity', (Date.now() - (values.length - 1 - index) * HOUR_MS) * 1000, value, '%RH'),
    );
  await region.send(
    { device: 'north-1', readings: humidities([60, 75, 60, 74, 74, 64]) },
    { device: 'south-1', readings: humidities([90]) },
  );
  await api.stores.database.query('UPDATE readings SET received_at = time, late = false');
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  const post = async (path: string, body: object) =>
    assert.equal((await api.ask('POST', path, { token, body })).status, 201);
  await post('/v1/channels', { id: 'hook', name: 'secret-topic', kind: 'webhook', url: 'https://hook.example.org/' });
  await post('/v1/routes', { id: 'all', name: 'All', channels: ['hook'], min_severity: 'Severe' });
  await browser.go(page, '/');

  const clickAndType = async (bound: string): Promise<void> => {
    await page.locator(HUMIDITY).click();
    await page.locator('.value-condition input').click();
    await page.keyboard.down('Control');
    await page.keyboard.press('a');
    await page.keyboard.up('Control');
    await page.keyboard.type(bound);
  };
  const forDevice = await countClicks(async () => {
    await clickAndType('70');
    await page.locator(SAVE).click();
  });
  assert.deepEqual([forDevice, await humidityLimits()], [3, ['device 70']]);
  const forSite = await countClicks(async () => {
    await clickAndType('80');
    await page.locator('.value-reach .level:nth-of-type(2)').click();
    await shows(page, /1 of 1 device .* reading: south-1\. It skips 1 more.* This device keeps/, '.value-foot');
    await page.locator(SAVE).click();
  });
  assert.deepEqual([forSite, await humidityLimits()], [4, ['site 80', 'device 70']]);

  const openAndType = async (bound: string): Promise<void> => {
    await tabTo(HUMIDITY);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.value-condition input:focus');
    await page.keyboard.type(bound);
  };
  const byKeyboard = await countClicks(async () => {
    await openAndType('71');
    await page.keyboard.press('Enter');
  });
  const forSiteByKeyboard = await countClicks(async () => {
    await openAndType('81');
    await tabTo('.value-reach :checked');
    await page.keyboard.press('ArrowDown');
    await page.waitForSelector(`.value-panel:has(.level:nth-of-type(2) :checked) ${SAVE}:enabled`);
    await page.keyboard.press('Enter');
  });
  assert.deepEqual([byKeyboard, forSiteByKeyboard, await humidityLimits()], [2, 3, ['site 81', 'device 71']]);
  assert.ok(await page.$(`${HUMIDITY}:focus`), 'the focus returns to the value');
});

test('the value panel backtests a dragged limit, names who is notified, and removes the limit or exempts', async () => {
  await using _jobs = await runJobs(api);
  const typedBound = async () => Number(await page.evaluate(`document.querySelector('.value-condition input').value`));
  await clickOn(page, HUMIDITY);
  await shows(page, /^Since .* alerted twice .* for 2 h\. .* cover less than a week/, '.value-backtest');
  await shows(page, /In force Above 71 % This site · Cellar, 2 devices Above 81 %/, '.value-reach');
  await shows(page, 'secret-topic At any time', '.value-notified');
  await choose(page, 'Severity of the alert', 'Minor');
  await shows(page, /^Nobody$/, '.value-notified ul');

  const { x = 0, y = 0 } = (await (await page.$('.limit-handle span'))?.boundingBox()) ?? {};
  await page.touchscreen.touchStart(x + 10, y + 8);
  for (const up of [20, 55]) await page.touchscreen.touchMove(x + 10, y + 8 - up);
  await page.touchscreen.touchEnd();
  await shows(page, 'would not have alerted', '.value-backtest');
  const dragged = await typedBound();
  await page.focus('.limit-handle');
  await page.keyboard.press('ArrowDown');
  await eventually(async () => assert.equal(await typedBound(), dragged - 1));

  await type(page, 'Alert me when', '120');
  await page.keyboard.press('Enter');
  await shows(page, /do not cross 120 %.* Limit saved\. Read the warnings above/, 'dialog');
  await press(page, 'Remove limit…');
  await shows(page, /The setting for Cellar applies instead: above 81 %\. (?!The current)/, 'dialog');
  await press(page, 'Remove limit');
  await page.waitForSelector('.value-panel', { hidden: true });
  await api.signInAs({ handle: 'vera', role: 'viewer' });
  const viewer = await browser.open(`/#welcome=${await api.createLink('vera')}`);
  await clickOn(viewer, HUMIDITY);
  await shows(
    viewer,
    /when it is above 81 %\. This limit is set for Cellar\. An alert ends at \S+ % or less\..* App or webhook/,
    'dialog',
  );
  const controls = await visibleTexts(viewer, 'dialog :is(button, input, select, a, [role=slider])');
  assert.deepEqual(controls, ['Vaccines · Cellar', '', '1 day', '7 days', '30 days', '1 year']);
  await viewer.close();

  await clickOn(page, HUMIDITY);
  await shows(page, 'Inherited Above 81 %', '.value-reach');
  await click(page, 'Exempt this device');
  await press(page, 'Save exemption');
  await shows(page, 'Exemption saved');
  await eventually(async () => assert.deepEqual(await humidityLimits(), ['site 81', 'device exempt']));
});

test('the value panel says that a limit in the unit from before a correction cannot alert, until it is saved again', async () => {
  const light = (unit: string) => ({
    device: 'north-1',
    readings: [numberReading('light', Date.now() * 1000, 700, unit)],
  });
  await region.send(light('W/m2'));
  resultOf(await setLimit(api.stores, ADMIN, { metric: 'light', device: 'north-1', above: 900.125 }));
  resultOf(await correctMetricUnit(api.stores, ADMIN, 'north-1', 'light', 'lx'));
  await region.send(light('lx'));
  await browser.go(page, '/');
  await clickOn(page, HUMIDITY.replace('humidity', 'light'));
  await shows(page, /^The limit \(above 900\S* W\/m.\) cannot alert, because the value \(700 lx\)/, '.value-body');
  await shows(page, /Cannot alert Above 900\S* W\/m/, '.value-reach');
  await press(page, 'Save limit');
  await eventually(async () => {
    const { items } = valueOf(await listLimits(api.stores, ADMIN, { limit: 1, metric: 'light' }));
    assert.equal(items[0]?.unit, 'lx');
  });
});

test('the value panel offers the repairs that health has found, sets the margin, and says when an alert ends', async () => {
  const { redis, database } = api.stores;
  // Health judges devices only while a worker holds the leases.
  await redis.set(redisKeys.shardCount, SHARD_COUNT);
  for (const tag of [...Array.from({ length: SHARD_COUNT }).keys(), ...WORKER_STREAMS])
    await redis.hset(redisKeys.lease(tag), { owner: 'test', until: Date.now() + HOUR_MS });
  resultOf(await setLimit(api.stores, ADMIN, { metric: 'probe', device: 'north-1', above: 40, unit: 'Cel' }));
  await saveDescriptions(database, [{ device: 'north-1', metric: 'probe', unit: 'degF', isStated: true }]);
  await region.send({ device: 'north-1', readings: [numberReading('probe', Date.now() * 1000, 2, 'Cel')] });
  const openPanel = async (finding: string | undefined) => {
    await region.project();
    await eventually(async () => {
      const { findings } = await getHealthMonitor(api.stores).report();
      assert.equal(
        findings.find(({ code, subject }) => subject?.id.includes('probe') && code.startsWith('limit-'))?.code,
        finding,
      );
    });
    await browser.load(page, '/');
    await clickOn(page, HUMIDITY.replace('humidity', 'probe'));
  };
  const isSavedAs = (...expected: unknown[]) =>
    eventually(async () => {
      const [limit] = valueOf(await listLimits(api.stores, ADMIN, { limit: 1, metric: 'probe' })).items;
      assert.deepEqual([limit?.above, limit?.unit, limit?.recovers_below], expected);
    });

  await openPanel('limit-wrong-unit');
  await shows(page, /wrong unit: it is 104 °F, and the usual value is 35.6 °F.* I meant 40 °F Keep 104 °F/, 'dialog');
  await press(page, 'I meant 40 °F');
  await isSavedAs(40, 'degF', 39.1);

  await openPanel(undefined);
  await shows(page, 'An alert ends at 39.1 °F or less.', 'dialog');
  await type(page, 'Margin', '5');
  await shows(page, /An alert ends at 35 °F or less\..* may never end/, 'dialog');
  await press(page, 'Save limit');
  await isSavedAs(40, 'degF', 35);

  await openPanel('limit-cannot-end');
  await press(page, 'Save 40 °F with a narrower margin');
  await isSavedAs(40, 'degF', 39.1);
});
