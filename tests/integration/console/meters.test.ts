import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { listLimits } from '../../../control/alerting/limits/list-limits.ts';
import { limitsQuerySchema } from '../../../contracts/api/limits.ts';
import { DAY_US, HOUR_US } from '../../../core/time/units.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import {
  assertForEverybody,
  choose,
  clickOn,
  openConsoleBrowser,
  press,
  saveLimit,
  shows,
  type,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { loadTimeZone } from '../../../control/time-zone.ts';

const NOW_US = Date.now() * 1000;
const PACK_READINGS = 500;
const WATER = '.chip[data-metric=water]';
/** A time zone in which it is about noon, so that no day ends during the test. Never UTC, which the browser may have. */
const HOURS_EAST = 12 - new Date(NOW_US / 1000).getUTCHours() || 1;
const TIME_ZONE = `Etc/GMT${HOURS_EAST > 0 ? '-' : '+'}${Math.abs(HOURS_EAST)}`;

let api: RunningApi;
let region: ObservedRegion;
let browser: ConsoleBrowser;
let page: Page;

async function store(
  metric: string,
  unit: string | null,
  timesUs: number[],
  valueAt: (timeUs: number) => number | string | boolean,
) {
  const packs = [];
  for (let first = 0; first < timesUs.length; first += PACK_READINGS) {
    const own = timesUs.slice(first, first + PACK_READINGS);
    const pack = rowPack({ device: 'north-1', timesUs: own, metrics: { [metric]: () => 0 } });
    packs.push({ ...pack, units: [unit], value: own.map(valueAt) });
  }
  await new ReadingsStore(api.stores.database, 1).store(packs);
}

/** In m³: 20 l an hour. */
const waterAt = (timeUs: number): number => 900 + (0.02 * (timeUs - NOW_US)) / HOUR_US;

before(async () => {
  api = await openApi();
  region = await ObservedRegion.open(api.stores);
  await api.stores.database.query('INSERT INTO public_page (settings) VALUES ($1)', [{ time_zone: TIME_ZONE }]);
  // Ten days, with a gap from four to three days ago.
  const timesUs = evenTimes(NOW_US - 10 * DAY_US, 14_400, 60e6);
  const sent = timesUs.filter((timeUs) => timeUs < NOW_US - 4 * DAY_US || timeUs > NOW_US - 3 * DAY_US);
  await store('water', 'm3', sent, waterAt);
  await store('strokes', null, [NOW_US - 3 * DAY_US, NOW_US - 2 * DAY_US], () => 7);
  await api.signInAs({ handle: 'ana', role: 'operator' });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/#welcome=${await api.createLink('ana')}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const closePanel = () => page.evaluate(`document.querySelector('.value-panel').close()`);

test('a meter shows today, and bars that tell estimates and missing data apart', async () => {
  await shows(page, /Today 0\.2\d* m³$/, WATER);
  await clickOn(page, WATER);
  await choose(page, 'Unit', 'l');
  await shows(page, /^Today 2\d\d l .* Meter reading 900,000 l/, '.value-reading');
  await press(page, '30 days');
  await shows(page, /so far Total: .*4,800 l.* Estimated: .* No data/, '.consumption');
  await shows(page, `time zone, ${TIME_ZONE}.`, '.consumption');
  await page.focus('.consumption input');
  const readBar = async (key: 'ArrowLeft' | 'Home') => {
    await page.keyboard.press(key);
    return (await visibleTexts(page, '.consumption .figures b')).join().split(': ')[1];
  };
  assert.deepEqual([await readBar('ArrowLeft'), await readBar('Home')], ['480 l', 'No data']);
  await page.hover('.consumption g:has([data-estimated])');
  await shows(page, /about \d{3} l Total/, '.consumption .figures');
  await page.tap('.consumption g');
  await shows(page, 'No data Total', '.consumption .figures');
  await assertForEverybody(page);
});

test('a limit on consumption is backtested, drawn on bars of its period, and worded as an amount', async () => {
  await using _jobs = await runJobs(api);
  await type(page, 'Alert me when more than', '400');
  await shows(page, 'this would have alerted', '.value-backtest');
  await type(page, 'Alert me when more than', '500');
  await shows(page, 'this would not have alerted', '.value-backtest');
  await shows(page, 'Limit 500 l', '.consumption');
  await press(page, '1 day');
  await eventually(async () => assert.equal(await page.$('.consumption .threshold'), null));
  await saveLimit(page);
  const [limit] = valueOf(await listLimits(api.stores, ADMIN, limitsQuerySchema.parse({}))).items;
  assert.deepEqual([limit?.above, limit?.unit, limit?.per], [500, 'l', 'day']);

  await browser.go(page, '/rules');
  await shows(page, 'Above 500 l in any 24 hours', '.rule-row');
  await browser.go(page, `/rules/${limit?.rule}`);
  await shows(page, /Alert me when more than\s+l is used in any/, '.value-panel');
  await browser.go(page, '/devices/north-1');
  await shows(page, /Today 2\d\d l/, '.current-values');

  await api.signInAs({ handle: 'vera', role: 'viewer' });
  const viewer = await browser.open(`/#welcome=${await api.createLink('vera')}`);
  await clickOn(viewer, WATER);
  await shows(viewer, 'An alert is raised when consumption is above 500 l in any 24 hours.', '.value-panel');
  await viewer.close();
});

test('a burst alarms the chip, and its alert gives amounts', async () => {
  await using _storing = await startStoringAlerts(api.stores);
  await region.project();
  const send = (timeUs: number, value: number) =>
    region.send({ device: 'north-1', readings: [numberReading('water', timeUs, value, 'm3')] });
  await send(NOW_US, 900);
  await send(NOW_US + 1e6, 900.8);
  await browser.go(page, '/');
  await shows(page, /Today 1,0\d\d l above 500 l in 24 hours/, `${WATER}[data-level]`);
  await page.goto(String(await page.evaluate(`document.querySelector('#main a[href^="/alerts/"]').href`)));
  // The peak includes what was used before the limit was set, as the bars do.
  await shows(page, /Peak so far: 1,279\.99 l in 24 hours/);
  await shows(page, /Water: consumption was above 500 l in 24 hours/);
  await shows(page, /^Consumption in 24 hours l/, '.chart-lane');
});

test('New meter says which step is left out, and can be undone', async () => {
  await region.send({ device: 'north-1', readings: [numberReading('water', NOW_US + 2e6, 3, 'm3')] });
  await browser.go(page, '/');
  await clickOn(page, WATER);
  await press(page, 'New meter');
  await choose(page, 'The latest reading is from', 'the new meter');
  await page.evaluate(
    `document.querySelector('.dialog [name=at]').value = new Date().toLocaleString('sv').slice(0, 16).replace(' ', 'T')`,
  );
  await clickOn(page, '.dialog .main');
  await shows(page, /The step from 900,800 l to 3,000 l \(.*\) is not counted/);
  const recorded = async () => (await api.stores.database.query('SELECT FROM counter_restarts')).rowCount;
  assert.equal(await recorded(), 1);
  await press(page, 'Undo');
  await eventually(async () => assert.equal(await recorded(), 0));
  await closePanel();
});

test('one click marks a number as a counter, and another unmarks it', async () => {
  await clickOn(page, '.chip[data-metric=strokes]');
  await press(page, 'Mark as counter');
  await shows(page, /^No reading today.* Alert me when more than/, '.value-body');
  await press(page, 'Limit the meter reading instead');
  await shows(page, 'Alert me when it is above', '.value-condition');
  await press(page, 'Not a counter');
  await shows(page, /^7 /, '.value-reading');
  await closePanel();
});

test('a year of numbers, on/off values and texts arrives across pages', async () => {
  // More readings than a page covers, between an old and a recent one.
  const oldUs = NOW_US - 360 * DAY_US;
  const timesUs = [oldUs, ...evenTimes(NOW_US - 2 * DAY_US, 31_000, 1e6), NOW_US];
  await store('mode', null, timesUs, (timeUs) => (timeUs === oldUs ? 'winter' : 'summer'));
  await store('pump', null, timesUs, (timeUs) => timeUs === NOW_US);
  await store('level', 'm', [oldUs, NOW_US], (timeUs) => (timeUs === oldUs ? 1 : 9));
  await new PartitionCreator(api.stores.database).ensureFor('readings_hour', evenTimes(oldUs, 361, DAY_US));
  await api.stores.database.query(
    `INSERT INTO readings_hour (device_id, metric_id, time, readings, numbers, sum, min, max)
     SELECT device_id, metric_id, date_trunc('hour', now()) - make_interval(hours => n), 1, 1, 5, 5, 5
     FROM metrics, generate_series(24, 8000) n WHERE name = 'level'`,
  );
  await browser.load(page, '/');
  const openYear = async (metric: string): Promise<void> => {
    await clickOn(page, `.chip[data-metric=${metric}]`);
    await press(page, '1 year');
  };
  await openYear('mode');
  await shows(page, 'winter', '.state-strip');
  assert.deepEqual(await visibleTexts(page, '.state-strip li > span:first-of-type'), ['summer', 'summer', 'winter']);
  await closePanel();
  await openYear('pump');
  await shows(page, /(\w+ 20\d\d ?){4}/, '.value-chart');
  assert.match(String(await page.evaluate(`document.querySelector('.value-chart .chart').ariaLabel`)), /off.*on/i);
  await closePanel();
  await openYear('level');
  await shows(page, '1 to 9 m in a year', '.value-reading');
});

test("an admin gives the installation the browser's time zone below the bars", async () => {
  await api.signInAs({ handle: 'root', role: 'admin' });
  const admin = await browser.open(`/#welcome=${await api.createLink('root')}`);
  await clickOn(admin, WATER);
  await clickOn(admin, '.consumption button');
  await eventually(async () => assert.equal(await admin.$('.consumption button'), null));
  assert.notEqual(await loadTimeZone(api.stores.database), TIME_ZONE);
  await admin.close();
});
