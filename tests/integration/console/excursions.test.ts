import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { NBSP } from '../../../console/format/measures.ts';
import { alertDetailsSchema } from '../../../contracts/api/alerts.ts';
import { reportSchema } from '../../../contracts/api/records.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { storeOutage } from '../../../control/alerting/outages/stored-outage.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import type { Reading } from '../../../core/telemetry/reading.ts';
import { storePastAlerts } from '../../../services/worker/alerts/store-past-alerts.ts';
import { ExcursionLoop } from '../../../services/worker/evidence/excursion-loop.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { says, untilLoaded, visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  download,
  fill,
  openConsoleBrowser,
  press,
  shows,
  textOf,
} from '../../support/console-browser.ts';
import { rateRule } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { differenceRule } from '../../support/formula-alerts.ts';
import { insertSite } from '../../support/insert-site.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { seededUuid } from '../../support/seeded.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

const NOW_MS = Math.floor(Date.now() / 1000) * 1000;
const minutesAgoUs = (minutes: number): number => (NOW_MS - minutes * 60_000) * 1000;

/** One reading a minute. The hold time is 5 min, and the alert is resolved by the 5.1 after the 7.5. */
const WARM = [5, 5.2, 7.9, 8.4, 9, 10, 10.5, 11, 11.2, 11.5, 12.25, 11, 9, 7.5, 5.1, 5, 5, 4.9, 5, 5.1];
const COLD = [4, 4, 4.2, 4, 4, 4.1, 4, 4, 3.5, 3, 2.5, 1.5, 1, 0.5, 0.75, 1, 1, 1.2, 1.1, 1];
const LEVEL = [1, 1, 1, 1, 1, 1, 1.1, 1.5, 2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2, 2.2];

let api: RunningApi;
let region: ObservedRegion;
let browser: ConsoleBrowser;
let page: Page;
let token: string;

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  region = await ObservedRegion.open(api.stores, [
    thresholdRule({
      id: 'range',
      headline: 'Out of range',
      status: 'Actual',
      scope: { metrics: ['temperature'] },
      unit: 'Cel',
      limit: 8,
      clear_limit: 7,
      or_below: { limit: 2, clear_limit: 3 },
      duration_s: 300,
    }),
    thresholdRule({
      id: 'door',
      headline: 'Door open',
      status: 'Actual',
      severity: 'Minor',
      scope: { metrics: ['open'] },
      limit: 0.5,
      clear_limit: 0.5,
    }),
    rateRule({
      id: 'rise',
      headline: 'Water rises',
      status: 'Actual',
      scope: { metrics: ['level'] },
      limit: 0.005,
      clear_limit: 0.001,
      over_s: 60,
    }),
  ]);
  await using _storing = await startStoringAlerts(api.stores);
  const packs = WARM.flatMap((warm, minute) => {
    const timeUs = minutesAgoUs(WARM.length - 1 - minute);
    const door: Reading = { metric: metricName('open'), timeUs, unit: undefined, value: minute >= 17 };
    const north = [
      numberReading('temperature', timeUs, warm, 'Cel'),
      numberReading('co2', timeUs, (820 + minute) / 1e6, '/'),
      ...(minute === 2 ? [numberReading('pressure_at_the_door', timeUs, 101_540, 'Pa')] : []),
      ...(minute === 1 || minute === 17 ? [door] : []),
    ];
    return [
      { device: 'north-1', readings: north },
      { device: 'south-1', readings: [numberReading('temperature', timeUs, COLD[minute] ?? 0, 'Cel')] },
      { device: 'nowhere-1', readings: [numberReading('level', timeUs, LEVEL[minute] ?? 0, 'm')] },
    ].map((pack) => ({ ...pack, receivedUs: timeUs }));
  });
  await region.send(...packs);
  await eventually(async () => {
    const states = await query('SELECT state FROM alerts ORDER BY 1');
    assert.deepEqual(states, ['active', 'active', 'cleared', 'cleared']);
  });
  token = await api.signInAs({ handle: 'ana', role: 'admin' });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/alerts#welcome=${await api.createLink('ana')}`);
  await untilLoaded(page);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

async function query(sql: string): Promise<unknown[]> {
  return (await api.stores.database.query<unknown[]>({ text: sql, rowMode: 'array' })).rows.flat();
}

const plain = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
const textsOf = async (selector: string): Promise<string[]> =>
  (await page.$$eval(selector, (nodes) => nodes.map((node) => node.textContent))).map(plain);
const clockOf = async (minutes: number): Promise<string> =>
  String(await page.evaluate(`new Date(${minutesAgoUs(minutes) / 1000}).toTimeString().slice(0, 8)`));

async function openAlert(rule: string, device: string): Promise<string> {
  const [id] = await query(`SELECT id FROM alerts WHERE rule_id = '${rule}' AND subject = '${device}'`);
  await browser.go(page, `/alerts/${String(id)}`);
  await page.waitForSelector('.chart .curve');
  return plain(await textOf(page, '.story'));
}

const WARM_SUMMARY = 'Peak: 12.25 °C (limit: above 8 °C). Lasted 11 min.';

const SEISMIC_TERM =
  /.{0,40}(?:quake|seism|quorum|station|\bvot(?:e|ing)|shaking|intensity|coverage|blind spot|resident|magnitude|waveform).{0,40}/gi;

test('an installation without seismic sensors sees no seismic terms', async () => {
  const post = async (path: string, body: object) =>
    assert.equal((await api.ask('POST', path, { token, body })).status, 201);
  await post('/v1/channels', { id: 'hook', name: 'Hook', kind: 'webhook', url: 'https://hook.example.org/' });
  await post('/v1/routes', { id: 'all', name: 'All', channels: ['hook'] });
  const [alert] = await query(`SELECT id FROM alerts WHERE rule_id = 'door'`);
  const settings = ['people', 'profile', 'zones', 'map', 'jobs', 'channels'].map((name) => `/settings/${name}`);
  const paths = [
    '/',
    `/alerts/${String(alert)}`,
    '/devices#add',
    '/compare',
    '/statistics',
    '/drills',
    ...settings,
    '/devices/north-1',
    '/gateways',
    '/new-sensors',
    '/records',
    '/rules/range',
  ];
  const found: string[] = [];
  for (const path of ['/alerts', ...paths, '/alerts?view=list']) {
    await browser.go(page, path);
    await page.waitForNetworkIdle({ idleTime: 50 });
    // Unlike the visible text, this includes options and closed menus, dialogs and sections.
    found.push(...((await textOf(page, 'body')).match(SEISMIC_TERM) ?? []).map((text) => `${path}: ${text}`));
  }
  assert.deepEqual(found, []);
});

test('while another filter loads, the list shows neither the previous result nor an empty one', async () => {
  await says(page, 'Lasted 11 min');
  await page.evaluate(`window.realFetch = fetch, window.fetch = (url, ...rest) =>
    String(url).includes('severity=Minor') ? new Promise(() => {}) : realFetch(url, ...rest)`);
  await press(page, 'Minor');
  await page.waitForSelector('.panel > .loading');
  assert.equal(await page.$('.past, .panel > .empty'), null);
  await page.evaluate('void (window.fetch = realFetch)');
  await press(page, 'All');
});

test('the list and its export give each excursion, worst first', async () => {
  await says(page, 'Lasted 11 min');
  const summaries = await textsOf('.what small');
  assert.deepEqual(
    summaries.map((text) => text.replace(/open for .+/, 'open for …')),
    [
      'Lowest so far: 0.5 °C (limit when raised: below 2 °C).',
      'Has been open for …',
      'Peak rate: 0.5 m/min (limit: above 0.3 m/min). Lasted 3 min.',
      WARM_SUMMARY,
    ],
  );
  await page.evaluate('URL.createObjectURL = (blob) => ((window.exported = blob), "data:,")');
  await press(page, 'Export');
  await page.waitForFunction('window.exported');
  const [start, peak, end] = [16, 9, 5].map((minutes) => new Date(minutesAgoUs(minutes) / 1000).toISOString());
  const csv = String(await page.evaluate('exported.text()'));
  assert.ok(csv.includes(`,north-1,temperature,${start},${end},660,above,8,12.25,${peak},°C,resolved,recovered,`), csv);
});

test('Home leads to the timeline, whose bar tells its story and whose period carries over to the device', async () => {
  await browser.go(page, '/');
  await says(page, '4 alerts, 2 still active');
  assert.match(
    (await textsOf('.recap p')).join(),
    /north-1: Out of range, 12.25 °C, from .+, for 11 min\s+· not acknowledged/,
  );
  await clickOn(page, '.recap a');
  await says(page, 'on 3 of');
  assert.match((await visibleTexts(page, '.timeline-totals dd')).join('|'), /^4 on .+\|2 .+\|0\|2 in 7 min/);
  const parameter = (name: string) => new URL(page.url()).searchParams.get(name) ?? '';

  const [id] = await query(`SELECT id FROM alerts WHERE rule_id = 'range' AND subject = 'north-1'`);
  await page.focus('.incident-bar[aria-label^="Out of range 12.25"]');
  await page.keyboard.press('Enter');
  await page.waitForSelector('.timeline-story h2');
  assert.equal(parameter('incident'), id);
  await assertForEverybody(page);

  const [from, to] = [12, 2].map((minutes) => new Date(minutesAgoUs(minutes) / 1000).toISOString());
  await browser.load(page, `/alerts?from=${from}&to=${to}`);
  const track = (await (await page.$('.track'))?.boundingBox()) ?? assert.fail('no lane');
  await page.mouse.move(track.x + 1, track.y + 2);
  await page.mouse.down();
  await page.mouse.move(track.x + track.width / 2, track.y + 2);
  await page.mouse.up();
  await page.waitForFunction(`new URL(location).searchParams.get('to') !== '${to}'`);
  await untilLoaded(page);
  const zoomed = parameter('to');
  assert.ok(Math.abs(Date.parse(zoomed) - minutesAgoUs(7) / 1000) < 3000, zoomed);
  const readings = page.waitForRequest((request) => request.url().includes('/north-1/readings'));
  await clickOn(page, '.lane-name[href^="/devices/north-1"]');
  assert.equal(new URL((await readings).url()).searchParams.get('to'), zoomed);

  await untilLoaded(page);
  await press(page, 'Custom…');
  await page.waitForSelector('dialog[open] input');
  const setStart = async (value: string) => {
    await page.evaluate(`Object.assign(document.querySelector('dialog[open] input'), { value: '${value}' })
      .dispatchEvent(new Event('input'))`);
    await clickOn(page, 'dialog[open] .btn.main');
  };
  await setStart('2999-01-01T00:00');
  await says(page, 'The end must be after the start.');
  await setStart('2020-06-15T12:00');
  await page.waitForFunction(`location.search.includes('from=2020-06-1')`);
  await untilLoaded(page);
  await page.waitForSelector('.chart-frame.readings');

  await browser.go(page, '/');
  await clickOn(page, '.recap .btn');
  await page.waitForSelector('.recap', { hidden: true });
});

test("an alert's story has the crossing, the peak and the threshold in its chart", async () => {
  assert.match(await openAlert('range', 'north-1'), /Temperature was above 8 °C\..+Peak: 12\.25 °C/);
  await shows(page, /Resolved after 11 min/, '.band');
  assert.ok(await page.$(`.is-began time[title$="${await clockOf(16)}"]`));
  assert.ok(await page.$(`.is-resolved time[title$="${await clockOf(5)}"]`));
  assert.deepEqual(await textsOf('.chart .threshold'), ['Limit 8 °C']);
  assert.ok(await page.$('.band-ended'));
  assert.ok(await page.$('.story-footer a[href^="/devices/north-1?from="]'));
  await assertForEverybody(page);
  await openAlert('range', 'south-1');
  assert.deepEqual(await textsOf('.chart .threshold'), ['Limit 2 °C']);
  await openAlert('rise', 'nowhere-1');
  assert.deepEqual(await textsOf('.chart .threshold'), ['Limit 0.3 m/min']);
});

test('the story beside the timeline records a comment and a cause, and downloads the alert', async () => {
  const [id] = await query(`SELECT id FROM alerts WHERE rule_id = 'rise'`);
  await browser.go(page, `/alerts?incident=${String(id)}`);
  await fill(page, 'Comment', 'Pump restarted');
  await press(page, 'Send');
  await shows(page, '“Pump restarted”', '.story');
  await fill(page, 'Cause', 'Blocked drain');
  await press(page, 'Save');
  await shows(page, 'Cause (recorded by ana)', '.incident-story');
  await click(page, 'Rule, location and downloads');
  const saved = alertDetailsSchema.parse(JSON.parse(await download(page, 'Evidence as JSON')));
  assert.equal(saved.cause?.text, 'Blocked drain');
});

test("an alert's summary is copied without the Clipboard API, and its link to the device has the period", async () => {
  await openAlert('range', 'north-1');
  await page.waitForSelector('.story-footer button:enabled');
  await page.evaluate('delete Navigator.prototype.clipboard');
  await press(page, 'Copy summary');
  await says(page, 'Summary copied');
  await page.evaluate(`document.body.appendChild(document.createElement('textarea')).focus()`);
  const session = await page.createCDPSession();
  await session.send('Input.dispatchKeyEvent', { type: 'keyDown', commands: ['paste'] });
  const pasted = String(await page.evaluate(`document.body.removeChild(document.body.lastChild).value`));
  assert.match(
    pasted,
    /^Severe alert: Out of range at north-1\nResolved after 11 min, .+ Peak: 12\.25 °C\..+\nNobody.+$/,
  );

  const { searchParams } = new URL(String(await page.evaluate(`document.querySelector('.story-footer a').href`)));
  const [fromMs = NaN, toMs = NaN] = ['from', 'to'].map((name) => Date.parse(searchParams.get(name) ?? ''));
  assert.ok(fromMs * 1000 < minutesAgoUs(16) && toMs * 1000 > minutesAgoUs(5), searchParams.toString());
});

test('a device has a lane for each metric, and the pointer finds only real readings', async () => {
  await browser.go(page, '/devices/north-1?range=hour');
  await says(page, 'Limit 2');
  assert.deepEqual((await textsOf('.chart-lane > p')).sort(), [
    'CO2 ppm',
    'Open',
    'Pressure at the door hPa',
    'Temperature °C',
  ]);
  const box = await (await page.$('.chart'))?.boundingBox();
  // The newest reading moves away from the edge as time passes.
  const curve = await (await page.$('.chart .curve'))?.boundingBox();
  assert.ok(box && curve);
  await page.mouse.move(curve.x + curve.width - 2, box.y + 40);
  await page.waitForSelector('.chart-tooltip');
  assert.match((await textsOf('.chart-tooltip p')).join('|'), new RegExp(`Temperature 5\\.1 °C ${await clockOf(0)}`));
  await page.mouse.move(box.x + box.width / 3, box.y + 40);
  await page.waitForSelector('.chart-tooltip', { hidden: true });
  await assertForEverybody(page);
});

test("the installation's temperature unit and a value's own are shown at once, and change no export or review", async () => {
  const [from, to] = [-1, 1].map((days) => new Date(NOW_MS + days * 86_400_000).toISOString().slice(0, 10));
  const loadReport = async () => {
    const reply = await api.ask('GET', `/v1/readings/report?device=north-1&from=${from}&to=${to}`, { token });
    return reportSchema.parse(reply.body).devices[0] ?? assert.fail();
  };
  const exportAlerts = async () => {
    await browser.go(page, '/alerts?view=list');
    await says(page, 'Lasted 11 min');
    await page.evaluate('delete window.exported, URL.createObjectURL = (blob) => ((window.exported = blob), "data:,")');
    await press(page, 'Export');
    await page.waitForFunction('window.exported');
    return String(await page.evaluate('exported.text()'));
  };
  const chooseForEverybody = async (unit: string) => {
    await clickOn(page, '.user-menu summary');
    await page.waitForSelector('.user-menu .field:last-of-type select:enabled');
    await choose(page, 'Temperature unit for everybody', unit);
    await page.keyboard.press('Escape');
  };
  const { digest } = await loadReport();
  const csv = await exportAlerts();

  await chooseForEverybody('°F');
  await shows(page, 'Peak: 54.05 °F (limit: above 46.4 °F)');
  await browser.go(page, '/');
  await shows(page, /839 ppm/, '.chip');
  await shows(page, /33.8 °F below 35.6 °F/, '.chip');
  await clickOn(page, '.chip[data-metric="co2"]');
  await choose(page, 'Unit', 'ppb');
  await shows(page, /^839,000 ppb/, '.value-reading');
  await assertForEverybody(page);
  await page.keyboard.press('Escape');
  await shows(page, /839,000 ppb/, '.chip');
  assert.equal(await exportAlerts(), csv);
  assert.equal((await loadReport()).digest, digest);
  await browser.go(page, `/records?devices=north-1&from=${from}&to=${to}&show=report`);
  await shows(page, /temperature \(°F\).*54\.05 °F.*46\.4 °F/is);

  await browser.load(page, '/compare?devices=north-1,south-1,nobody&metric=temperature');
  await says(page, 'Limit 46.4');
  await says(page, 'Not found, or no access: nobody');
  assert.deepEqual(await textsOf('.compare tbody td'), [
    'north-1',
    '40.82 °F',
    '54.05 °F',
    'south-1',
    '32.9 °F',
    '39.56 °F',
  ]);
  await assertForEverybody(page);
  await chooseForEverybody('As each sensor');
  await shows(page, '12.25 °C', '.compare tbody');
  await browser.go(page, '/devices/north-1');
  await press(page, 'CO2');
  await choose(page, 'Unit', 'Default');
  await shows(page, /^839 ppm/, '.value-reading');
  await page.keyboard.press('Escape');
  await shows(page, 'CO2 ppm', '.chart-lane > p');
});

test('a saved peak outlives the readings, and without either no peak is claimed', async () => {
  const { redis, database } = api.stores;
  await new ExcursionLoop({ redis, read: database, write: database }, [0]).pass();
  await database.query('DELETE FROM readings');
  await browser.load(page, '/alerts?view=list');
  assert.ok((await textsOf('.what small')).includes(WARM_SUMMARY));
  // As an earlier release stored it.
  await database.query(`UPDATE alerts SET excursion = NULL; UPDATE alert_transitions SET evidence = evidence - 'peak'`);
  await browser.load(page, '/alerts?view=list');
  assert.ok((await textsOf('.what small')).includes('Value when raised: 11.2 °C (limit: above 8 °C). Lasted 11 min.'));
});

test("a formula's alert has its result and a chart of its inputs, and is no excursion of theirs", async () => {
  const inputs = { s: { metric: 'supply' }, r: { metric: 'return' }, pump: { metric: 'pump' } };
  const fields = { id: 'delta', status: 'Actual', formula: 'pump ? s - r :\n0', unit: '=<b>K', duration_s: 120 };
  await new Registry(api.stores.database).applyRules([differenceRule({ ...fields, inputs })]);
  await region.project();
  await using _storing = await startStoringAlerts(api.stores);
  const packs = [60, 62, 66, 67, 68, 70, 64, 61, 60].map((supply, minute) => {
    const timeUs = minutesAgoUs(8 - minute);
    const pump: Reading = { metric: metricName('pump'), timeUs, unit: undefined, value: true };
    const readings = [numberReading('supply', timeUs, supply, 'Cel'), numberReading('return', timeUs, 45, 'Cel'), pump];
    return { device: 'north-1', readings, receivedUs: timeUs };
  });
  await region.send(...packs);
  await eventually(async () =>
    assert.deepEqual(await query(`SELECT state FROM alerts WHERE rule_id = 'delta'`), ['cleared']),
  );

  const began = 'When raised: pump ? s - r : 0 was 23 =<b>K, above 20 =<b>K (pump: yes, supply 68 °C, return 45 °C).';
  const story = await openAlert('delta', 'north-1');
  assert.ok(story.includes(began) && story.includes('Peak: 25 =<b>K'), story);
  await shows(page, /Resolved after 5 min/, '.band');
  assert.deepEqual(await textsOf('.formula-results td'), [
    ...['23 =<b>K', 'yes', '68 °C', '45 °C'],
    ...['16 =<b>K', 'yes', '61 °C', '45 °C'],
  ]);
  assert.deepEqual(await textsOf('.chart-lane > p'), ['Pump', 'Supply °C', 'Return °C']);
  assert.deepEqual(await textsOf('.chart .threshold'), []);
  await assertForEverybody(page);

  await browser.go(page, '/alerts?view=list');
  await says(page, 'Lasted 5 min');
  await page.evaluate('URL.createObjectURL = (blob) => ((window.exported = blob), "data:,")');
  await press(page, 'Export');
  await page.waitForFunction('window.exported');
  const [start, peak, end] = [6, 3, 1].map((minutes) => new Date(minutesAgoUs(minutes) / 1000).toISOString());
  const csv = String(await page.evaluate('exported.text()'));
  assert.ok(csv.includes(`,north-1,,${start},${end},300,above,20,25,${peak},'=<b>K,resolved,recovered,`), csv);

  const [from, to] = [-1, 1].map((days) => new Date(NOW_MS + days * 86_400_000).toISOString().slice(0, 10));
  const report = await api.ask('GET', `/v1/readings/report?device=north-1&from=${from}&to=${to}`, { token });
  const listed = reportSchema.parse(report.body).devices.flatMap(({ excursions }) => excursions);
  assert.deepEqual(listed.map(({ headline }) => headline).sort(), ['Door open', 'Out of range', 'Poor transfer']);
});

test("a formula's result and inputs are hidden from a user whose zones the device has left", async () => {
  const [id] = await query(`SELECT id FROM alerts WHERE rule_id = 'delta'`);
  const headers = { authorization: `Bearer ${await api.signInAs({ handle: 'nora', zones: ['north'] })}` };
  const read = async (path = '') =>
    await (await fetch(`${api.url}/v1/alerts/${String(id)}${path}`, { headers })).text();
  const { formula, excursion, strongest } = alertDetailsSchema.parse(JSON.parse(await read()));
  assert.deepEqual([formula?.raised.value, excursion, strongest], [23, undefined, null]);
  assert.match(await read('/cap'), /pump \? s - r : 0 was 16 =&lt;b&gt;K \(pump 1, supply 61 Cel, return 45 Cel\)/);

  const position = { type: 'Point', coordinates: [PLACES.south.lon, PLACES.south.lat] };
  assert.equal((await api.ask('PATCH', '/v1/devices/north-1', { token, body: { position } })).status, 200);
  for (const text of [await read(), await read('/cap')]) {
    assert.match(text, /Poor transfer/);
    assert.doesNotMatch(text, /supply|measure|s - r/);
  }
});

test('a leak that was acknowledged, put in maintenance and dried is one row, and its alerts link to each other', async () => {
  const { stores } = api;
  const leak = { id: 'leak', headline: 'Leak', status: 'Actual', scope: { metrics: ['leak'] } } as const;
  await new Registry(stores.database).applyRules([thresholdRule({ ...leak, limit: 0.5, clear_limit: 0.5 })]);
  await region.project();
  await using _storing = await startStoringAlerts(stores);
  const send = (timeUs: number, value: boolean) =>
    region.send({
      device: 'nowhere-1',
      readings: [{ metric: metricName('leak'), timeUs, unit: undefined, value }],
      receivedUs: timeUs,
    });
  const idsOfLeak = async () =>
    (await query(`SELECT id FROM alerts WHERE rule_id = 'leak' ORDER BY follows IS NOT NULL`)).map(String);
  const startedUs = (Date.now() - 120_000) * 1000;
  await send(startedUs, true);
  const first = await eventually(async () => (await idsOfLeak())[0] ?? assert.fail('the alert is not stored'));
  valueOf(await acknowledgeAlert(stores, ADMIN, first, {}));
  const endsAt = new Date(Date.now() + 3_600_000).toISOString();
  valueOf(await changeDevices(stores, ADMIN, ['nowhere-1'], { action: 'start-maintenance', ends_at: endsAt }));
  await region.project();
  await send(Date.now() * 1000, true);
  await send(Date.now() * 1000, false);
  await storePastAlerts(stores.redis, new AlertStore(stores.database), stores.log);
  const second = await eventually(async () => (await idsOfLeak())[1] ?? assert.fail('the recovery is not stored'));

  await browser.load(page, '/alerts?view=list&rule=leak');
  await says(page, 'One incident, 2 alerts.');
  const [row = '', ...others] = await textsOf('.past tbody tr:not(.heading)');
  assert.deepEqual(others, []);
  assert.match(row, /Lasted 2 min.+ana, after 2 min/);
  await says(page, 'All 1');
  await browser.go(page, `/alerts/${first}`);
  await says(page, 'Paused for maintenance');
  await shows(page, 'Resolved after', '.band');
  assert.ok(await page.$(`.story a[href="/alerts/${second}"]`));
  await browser.go(page, `/alerts/${second}`);
  await says(page, 'Still acknowledged by ana, from the earlier alert');
});

test('the timeline of an alert that took over has the handover, and both limits', async () => {
  const registry = new Registry(api.stores.database);
  const shelf = { headline: 'Too warm', status: 'Actual', scope: { metrics: ['shelf'] }, unit: 'Cel' } as const;
  const wide = thresholdRule({ ...shelf, id: 'wide', limit: 8, clear_limit: 7 });
  await using _storing = await startStoringAlerts(api.stores);
  for (const rules of [
    [wide],
    [{ ...wide, version: 2, enabled: false }, thresholdRule({ ...shelf, id: 'tight', limit: 6, clear_limit: 5 })],
  ]) {
    await registry.applyRules(rules);
    await region.project();
    await region.send({ device: 'south-1', readings: [numberReading('shelf', Date.now() * 1000, 11, 'Cel')] });
  }
  await eventually(async () =>
    assert.deepEqual(await query(`SELECT state FROM alerts WHERE rule_id IN ('tight', 'wide') ORDER BY rule_id`), [
      'active',
      'cancelled',
    ]),
  );
  await openAlert('tight', 'south-1');
  await says(page, `Limit until then: above 8${NBSP}°C. From then on: above 6${NBSP}°C.`);
  await clickOn(page, '.story a');
  await says(page, 'Moved to another rule');
  await shows(page, 'Active for', '.band');
});

test("after a move, an alert calls the site the current one, and the old zone's timeline says that the device has left", async () => {
  await insertSite(api.stores.database, 'depot', 'Depot');
  valueOf(await updateDevice(api.stores, ADMIN, 'south-1', { site: 'Depot', lat: null, lon: null }));
  await api.signInAs({ handle: 'sol', role: 'viewer', zones: ['south'] });
  await openAlert('tight', 'south-1');
  await says(page, 'Device’s current site: Depot');
  const viewer = await browser.open(`/alerts#welcome=${await api.createLink('sol')}`);
  await viewer.waitForSelector('.timeline-lanes h2');
  assert.match(await textOf(viewer, '.timeline-lanes'), /Devices that were moved or deleted.*Too warm/s);
  await viewer.close();
});

/** Stores an outage of these devices and their alerts, as the notifier and the worker would. */
async function silenceSite(devices: readonly string[]): Promise<void> {
  const { database, redis } = api.stores;
  const beganMs = Date.now() - 600_000;
  const members = devices.map((device) => ({
    device,
    name: device,
    zones: [],
    silentSinceMs: beganMs,
    heardMs: beganMs,
    allowedMs: 0,
  }));
  const outage = {
    id: seededUuid(),
    cause: 'site',
    subject: { id: 'depot', name: 'Depot' },
    beganMs,
    members,
  } as const;
  await redis.hset(redisKeys.outages, outage.id, JSON.stringify(outage));
  const client = await database.connect();
  await storeOutage(client, outage).finally(() => client.release());
  const nowUs = Date.now() * 1000;
  const raised = devices.map((subject) => {
    const silence = {
      subject,
      rule_kind: 'absence',
      status: 'Actual',
      headline: 'Sensor silent',
      at_us: nowUs,
    } as const;
    const { transition } = transitionRequest('raised', 0, silence);
    return {
      cursor: seededUuid(),
      transition: { ...transition, alert_id: seededUuid(), version: 1, decided_us: nowUs },
    };
  });
  await new AlertStore(database).store(raised);
}

test('Home has one card for an outage and one for a value that keeps crossing, which are acknowledged and muted there', async () => {
  const { stores } = api;
  await query(`UPDATE alerts SET state = 'cleared', ended_at = now() WHERE state = 'active'`);
  const damp = { id: 'damp', headline: 'Too damp', status: 'Actual', scope: { metrics: ['humidity'] } } as const;
  await new Registry(stores.database).applyRules([thresholdRule({ ...damp, unit: '%RH', limit: 70, clear_limit: 69 })]);
  await region.project();
  await using _storing = await startStoringAlerts(stores);
  for (const value of [72.5, 67.5, 72.5, 67.5, 72.5, 67.5, 72.5, 67.5]) {
    await region.send({ device: 'north-1', readings: [numberReading('humidity', Date.now() * 1000, value, '%RH')] });
  }
  await silenceSite(['south-1', 'nowhere-1']);
  await browser.load(page, '/');
  await shows(page, /keeps crossing 70.%.+Crossed 4 times since .+ Now: 67.5.%/s, '.alert-card:first-child');
  await shows(page, /Depot: 2 devices offline since .+Not watched: .+south-1/s, '.alert-card');
  assert.equal(await textOf(page, 'h1'), '2 active alerts');
  await press(page, 'Devices');
  await shows(page, 'south-1 · Offline', 'dialog');
  await press(page, 'Close');

  await press(page, 'Acknowledge');
  await shows(page, /Acknowledged by you.+keeps crossing/s, '.alert-card');
  await press(page, 'Acknowledge');
  await shows(page, /Acknowledged by you.+devices offline/s, '.alert-card');
  await eventually(async () =>
    assert.deepEqual(await query(`SELECT acknowledgements->0->>'by' FROM outages`), ['ana']),
  );
  await browser.load(page, '/');
  await press(page, 'Unacknowledge');
  await eventually(async () => assert.deepEqual(await query('SELECT acknowledgements FROM outages'), [[]]));
  await shows(page, /Acknowledged by you.+keeps crossing/s, '.alert-card');

  await browser.load(page, '/alerts?view=list');
  await says(page, 'Stale value at south-1');

  const [silent] = await query(`SELECT id FROM alerts WHERE subject = 'south-1' AND state = 'active'`);
  await browser.load(page, `/alerts/${String(silent)}`);
  await click(page, 'Acknowledge with a note');
  await fill(page, 'Note (optional)', 'Power cut');
  await clickOn(page, 'dialog button.main');
  await shows(page, /Acknowledged by ana.+“Power cut”/s, '.cause-note');
  await press(page, 'Unacknowledge');
  await eventually(async () => assert.deepEqual(await query('SELECT acknowledgements FROM outages'), [[]]));

  const [crossing] = await query(`SELECT id FROM alerts WHERE rule_id = 'damp' AND crossing = 2`);
  await browser.load(page, `/alerts/${String(crossing)}#mute`);
  await shows(page, /^Mute .*north-1/, 'dialog');
  await choose(page, 'Mute for', '8');
  await press(page, 'Mute');
  await says(page, 'Muted until');
  await shows(page, 'north-1 keeps crossing', 'h1');
  await shows(page, 'Acknowledged by you', '.incident-story header');
  const [newest] = await query(`SELECT id FROM alerts WHERE rule_id = 'damp' AND crossing = 4`);
  await browser.go(page, `/alerts?incident=${String(crossing)}`);
  await page.waitForSelector(`.incident-story h2 a[href$="${String(newest)}"]`);
  await shows(
    page,
    /Active for.+keeps crossing.+Muted until.+Acknowledged by ana.+One of these times/s,
    '.incident-story',
  );
  await browser.go(page, '/alerts?view=list&rule=damp');
  await shows(page, /Active\s+1.+ana.+Resolved or cancelled\s+3.+ana/is, 'table');
  await browser.go(page, '/');
  await shows(page, 'Muted until', '.alert-card');
  await shows(page, 'Muted until', '[data-device=north-1] [data-metric=humidity]');
  await assertForEverybody(page);
  await clickOn(page, '[data-device=north-1] [data-metric=humidity]');
  await shows(page, 'Muted until', '.value-panel');
  await press(page, 'Unmute');
  await page.waitForSelector('.muted-until', { hidden: true });
});
