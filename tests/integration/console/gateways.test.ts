import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { dataCentreSchema } from '../../../contracts/api/data-centres.ts';
import type { GatewayStatus } from '../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import { setDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { GatewaySite } from '../../../testbed/stack/gateway-site.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  fill,
  holdLoads,
  openConsoleBrowser,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { endWithTests } from '../../support/end-with-tests.ts';
import { eventually } from '../../support/eventually.ts';
import { GatewayClient, HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

const PAYLOAD = '{"Name":"<img src=x onerror=alert(1)>"}';
const DROP_REASON = 'temperature is -127 °C, the code of a missing probe.';

test('an operator adds a gateway, adopts what it hears, trusts it and revokes it', async () => {
  await using api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await using _worker = startRegistryWorker(api.stores);
  await api.signInAs({ handle: 'ana', role: 'admin' });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/gateways#welcome=${await api.createLink('ana')}`);
  const submit = async () => {
    await clickOn(page, 'dialog[open] .btn.main');
    await page.waitForSelector('dialog[open]', { hidden: true });
  };
  await press(page, 'Add a gateway');
  await page.waitForSelector('dialog[open]');
  await type(page, 'Name', 'town-hall');
  await page.keyboard.press('Enter');
  await says(page, 'Set up town-hall');
  const [, url, token = ''] = /--url (\S+) --token (\S+)/.exec(await textOf(page, '.command code')) ?? [];
  assert.equal(url, api.url);
  await submit();
  await says(page, 'Waiting for the gateway');

  const gateway = new GatewayClient(api);
  await gateway.enrol(token);
  const sensors = [
    heardSensor('ds18b20-0316a279', {
      name: 'Vaccine fridge',
      product: 'DS18B20',
      dropped: [{ code: 'probe_error', reason: DROP_REASON, count: 2, at: Date.now() / 1000 }],
    }),
    heardSensor('eui-a84041000181c061', {
      source: 'chirpstack',
      values: [],
      fields: [{ field: 'TempC', value: 21.5 }],
    }),
    heardSensor('shake-192.168.1.20', { source: 'raspberry-shake', values: [], models: ['RS1D', 'RS4D'] }),
  ];
  const topics = [
    { topic: 'tele/plug/STATE', at: Date.now() / 1000, payload: PAYLOAD, readings: [], dropped: ['Not a reading.'] },
  ];
  await gateway.sync({ inventory: { sensors, topics } });
  await click(page, 'Last message per topic');
  await says(page, PAYLOAD);
  await assertForEverybody(page);

  await click(page, 'Example request');
  await says(page, 'mosquitto_pub -L mqtt://127.0.0.1:1883/sensors/my-sensor');
  await click(page, '3 new sensors are waiting');
  await says(page, '1 selected');
  await clickOn(page, '[aria-label^="Options for eui"]');
  await page.locator('dialog[open] [name=metric-0]').fill('temperature');
  await page.type('[name=unit-0]', 'Cel');
  await type(page, 'Device ID', 'ds18b20-0316a279');
  await submit();
  await fill(page, 'Name of eui', 'Silo');
  await choose(page, 'Model of shake', 'RS4D');
  // The second row fails, because the first has just taken its id.
  await press(page, 'Adopt 3 sensors');
  await says(page, 'Adopted 2 sensors. 1 failed');
  await shows(page, /Not adopted.*ds18b20-0316a279/s, '.inbox [role=alert]');
  await clickOn(page, '[aria-label^="Options for eui"]');
  await type(page, 'Device ID', 'silo');
  await type(page, 'Latitude', '42,5');
  await type(page, 'Longitude', '13');
  await submit();
  await press(page, 'Adopt 1 sensor');
  await says(page, 'No new sensors are waiting');
  await click(page, 'town-hall');
  await page.waitForSelector('[aria-label="Edit Vaccine fridge"]');
  await page.waitForSelector('[aria-label="Edit Silo"]');
  const placed = await api.stores.database.query('SELECT ST_Y(position::geometry) AS lat FROM devices WHERE id = $1', [
    'silo',
  ]);
  assert.deepEqual(placed.rows, [{ lat: 42.5 }]);
  const adopted = (await gateway.sync()).body['adopted'] as { model: unknown; fields: unknown }[];
  assert.deepEqual(
    adopted.map(({ model, fields }) => model ?? fields),
    [null, 'RS4D', { TempC: ['temperature', 'Cel'] }],
  );

  await browser.go(page, '/devices/ds18b20-0316a279');
  await says(page, DROP_REASON);
  await browser.go(page, '/gateways/town-hall');
  await press(page, 'Trust');
  await says(page, 'inputs are unauthenticated');
  await clickOn(page, 'dialog[open] [type=checkbox]');
  await submit();
  await says(page, 'Trusted: one per device');
  await press(page, 'Revoke');
  await says(page, 'its 3 devices');
  await submit();
  assert.equal((await gateway.sync()).status, 401);
  await browser.go(page, '/devices/ds18b20-0316a279');
  await says(page, 'Signed by gateway');
  // No broadcaster runs here.
  const faults = browser.faults.filter((fault) => !fault.includes('/ws/alerts'));
  assert.match(faults.join('\n'), /^.* 409 \(Conflict\)$/, 'only the refused adoption');

  const feed = await GatewayClient.enrol(api, 'feed');
  const station = { lat: 38, lon: -122, delay_s: 6.2, timing_quality: 90, stalled: ['NC.A..HNE'], suspended: null };
  const dropped = [{ code: 'calibration', reason: 'A record is flagged as a calibration signal.', count: 2, at: 1 }];
  const values = [{ metric: 'acc_z', value: 0, unit: 'm/s2' }];
  await feed.announce(
    heardSensor('NC.A', { source: 'seedlink', product: 'HN, 100 Hz', values, station, dropped }),
    heardSensor('NC.B', {
      source: 'seedlink',
      values: [],
      station: { ...station, delay_s: null, timing_quality: null, stalled: [] },
    }),
  );
  await page.goto(`${api.url}/gateways/feed`);
  await says(page, 'These stations are one vote');
  await click(page, '2 new sensors are waiting');
  // The revoked gateway's sensors are offered too, but not selected.
  await says(page, 'Continues the device silo');
  await press(page, 'Adopt 2 sensors');
  await says(page, 'Adopted 2 sensors');
  await browser.go(page, '/gateways/feed');
  await says(page, 'Delay 6.2 s · Timing quality 90 % · Stalled: NC.A..HNE');
  await says(page, '2 × A record is flagged as a calibration signal.');
  await says(page, '2 adopted');

  await connectPlannedStations(api, page);
});

const SECRET = 'a-secret-of-20-chars';
const MARKUP = '<img src=x onerror=alert(1)>';
const SITES = ['North', 'South', 'Garden'];
const ROOM = { temperature: 21.5, humidity: 47, water_leak: false };
/** What each sensor sends, and the units that its adoption must have. */
const SENSORS: readonly (readonly [message: object, units: Record<string, string>])[] = [
  [{ temperature: 48.2, humidity: MARKUP }, {}],
  ...Array.from({ length: 6 }, () => [ROOM, {}] as const),
  [{ ...ROOM, battery: 87 }, { battery: '%' }],
  [{ ...ROOM, battery: 3.1 }, { battery: 'V' }],
  [{ ...ROOM, co2: 640 }, { co2: 'ppm' }],
  [
    { power: 1250, voltage: 231, energy_kwh: 5120.4 },
    { power: 'W', voltage: 'V', energy_kwh: 'kWh' },
  ],
  [{ water_m3: 812.337 }, { water_m3: 'm3' }],
  [{ ups: 'On mains' }, { ups: 'text' }],
];

test('thirteen sensors are adopted into three new sites with at most 14 clicks, units included', async () => {
  await using api = await openApi();
  const { stores } = api;
  using folder = temporaryFolderWith({ secret: SECRET });
  const port = String(await findFreePort());
  await using gateway = await GatewaySite.open(
    { stores, redisUrl: '', consoleUrl: api.url, folder: folder.path, onStart: endWithTests },
    'home',
    ['--ingest-url', api.url, '--webhook-port', port, '--webhook-secret-file', join(folder.path, 'secret')],
  );
  const send = (sensor: string, body: object) =>
    fetch(`http://127.0.0.1:${port}/sensors/${sensor}?p=${SECRET}`, { method: 'POST', body: JSON.stringify(body) });
  const ids = SENSORS.map((_, index) => `esp-${10 + index}`);
  for (const [index, [message]] of SENSORS.entries()) await send(`esp-${10 + index}`, message);
  valueOf(await setLimit(stores, ADMIN, { metric: 'temperature', above: 28, unit: 'Cel' }));
  valueOf(await setLimit(stores, ADMIN, { metric: 'co2', above: 1400 }));
  await eventually(async () => assert.equal((await gateway.details()).sensors.length, ids.length));
  await api.signInAs({ handle: 'ana', role: 'admin' });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/#welcome=${await api.createLink('ana')}`);
  await says(page, '13 new sensors are waiting');
  // With a mouse, a choice from a list takes two clicks. The keyboard only types names.
  await page.evaluate(`globalThis.clicks = 0;
    addEventListener('click', () => (clicks += 1), true);
    addEventListener('change', ({ target }) => (clicks += target.matches('select') ? 2 : 0), true);`);

  await click(page, '13 new sensors are waiting');
  await shows(page, /Above 28\s°C All devices\s+Beyond it now/, '.inbox .limit');
  await shows(page, 'The limit has no unit', '.inbox .limit');
  await shows(page, MARKUP, '.inbox .remark');
  await shows(page, '26 units guessed');
  await page.click('[aria-label="Name of esp-10"]');
  for (const id of ids) {
    await page.keyboard.sendCharacter(`Room ${id}`);
    await page.keyboard.press('Enter');
  }
  await click(page, 'Keep as text: ups');
  for (const [index, site] of SITES.entries()) {
    await choose(page, `Site of esp-${10 + 5 * index}`, '+ New site');
    await page.waitForSelector('dialog[open]');
    await page.keyboard.type(site);
    await clickOn(page, 'dialog[open] .btn.main');
    await page.waitForSelector('dialog[open]', { hidden: true });
  }
  await send('neighbour', { temperature: null, humidity: 40, status: 'Dry' });
  await says(page, '14 new sensors are waiting');
  await press(page, 'Adopt 13 sensors');
  await says(page, 'Adopted 13 sensors');
  const clicks = Number(await page.evaluate('clicks'));
  assert.ok(clicks <= 14, `${clicks} clicks`);

  const adoptions = async (prefix: string) => {
    const select = 'SELECT id, name, site, fields FROM devices JOIN gateway_devices ON device_id = id';
    return (await stores.database.query<{ fields: unknown }>(`${select} WHERE id ^@ $1 ORDER BY id`, [prefix])).rows;
  };
  const expected = SENSORS.map(([, units], index) => {
    const fields = Object.entries(units).map(([field, unit]) => [field, [field, unit]] as const);
    const site = SITES[Math.floor(index / 5)];
    return {
      id: ids[index],
      name: `Room ${ids[index]}`,
      site,
      fields: fields.length === 0 ? null : Object.fromEntries(fields),
    };
  });
  assert.deepEqual(await adoptions('esp'), expected);

  valueOf(await setLimit(stores, ADMIN, { metric: 'temperature', site: 'north', below: 5, unit: 'Cel' }));
  for (const id of ['us-1', 'us-2', 'us-3']) await send(id, { temperature: 48.2, mode: 'Eco' });
  await says(page, '4 new sensors are waiting');
  for (const id of ['us-1', 'us-2', 'us-3']) await choose(page, `Site of ${id}`, 'North');
  await choose(page, 'Unit of temperature of us-1, guessed', '°F');
  await says(page, 'Also set for 2 other sensors');
  await shows(page, /Below 5\s°C \(41\s°F\) Site/, '.inbox .limit');
  await choose(page, 'Unit of temperature of us-3', '°C');
  await says(page, 'Also set for 1 other sensor');
  await assertForEverybody(page);
  await press(page, 'Adopt 3 sensors');
  await says(page, 'Adopted 3 sensors');

  await click(page, 'Select neighbour');
  await press(page, 'Ignore selected');
  await says(page, 'No new sensors are waiting');
  await press(page, 'Ignored sensors (1)');
  await click(page, 'Select neighbour');
  await press(page, 'Stop ignoring');
  await says(page, '1 new sensor is waiting');

  await press(page, 'Name both states…');
  await shows(page, 'on=Water Leak,off=Dry', 'dialog[open] code');
  await page.locator('dialog[open] [aria-label="Unit of temperature"]').fill('degF');
  await press(page, 'Done');
  await says(page, 'Later values are read as temperature (degF).');
  await press(page, 'Adopt 1 sensor');
  await says(page, 'Adopted 1 sensor');

  await browser.go(page, '/gateways/home');
  await click(page, 'Keep as text: mode');
  await says(page, 'Saved us-1');
  const fahrenheit = { temperature: ['temperature', 'degF'] };
  assert.deepEqual(
    (await adoptions('us')).map(({ fields }) => fields),
    [{ ...fahrenheit, mode: ['mode', 'text'] }, fahrenheit, null],
  );
});

/** The path from the plan, with everything that can interrupt it. `e2e/public-stations` has it with a real gateway. */
async function connectPlannedStations(api: RunningApi, page: Page): Promise<void> {
  const centre = dataCentreSchema.parse({ name: 'Centre', url: 'https://centre.example' });
  valueOf(await setDataCentres(api.stores, ADMIN, [centre]));
  await page.goto(`${api.url}/plan/connect?feed=${centre.url},CE.A,CE.B,CE.C`);
  await fill(page, 'SeedLink address', 'feed.example:18000');
  await press(page, 'Save address');
  await press(page, 'Add a new gateway');
  await shows(page, '--seedlink feed.example:18000 --fdsn https://centre.example --stations CE.A,CE.B,CE.C');
  await page.reload();
  await press(page, 'Create a new command');
  const gateway = new GatewayClient(api);
  await gateway.enrol(await shows(page, /(?<=--token )\S+/, '.command code'));
  const feedInput = { kind: 'seedlink', address: 'feed.example:18000', connected: true, error: null };
  const station = { lat: 38, lon: -122, delay_s: null, timing_quality: null, stalled: [], suspended: null };
  const report = (ids: readonly string[], inputs: GatewayStatus['inputs'] = [feedInput]) => {
    const sensors = ids.map((id) => heardSensor(id, { source: 'seedlink', values: [], station }));
    return gateway.sync({ status: { ...HEALTHY_STATUS, inputs }, inventory: { sensors, topics: [] } });
  };
  const stored = async () => {
    const { trusted, adopted } = valueOf(await loadGatewayDetails(api.stores, ADMIN, 'public-stations'));
    const quorums = (await loadActiveRules(api.stores.database)).filter(({ kind }) => kind === 'quorum');
    return { trusted, adopted: adopted.map(({ sensor }) => sensor), quorums: quorums.length };
  };
  const trust = async (label: string) => {
    await click(page, 'I accept this risk');
    await press(page, label);
  };

  await report(['CE.A', 'CE.B', 'CE.UNCHOSEN']);
  await says(page, 'The gateway has found 2 of 3.');
  await says(page, 'only 2 of these can vote');
  await assertForEverybody(page);
  {
    // The gateway gains a broker, and the page has not noticed when the button is pressed.
    await using _held = await holdLoads(page, '/v1/gateways/public-stations');
    await report(['CE.A', 'CE.B', 'CE.UNCHOSEN'], [feedInput, ...HEALTHY_STATUS.inputs]);
    await trust('Trust 2 stations');
  }
  await says(page, 'also has MQTT mqtt://127.0.0.1:1883');
  assert.deepEqual(await stored(), { trusted: false, adopted: [], quorums: 0 });

  await report(['CE.A', 'CE.B', 'CE.UNCHOSEN']);
  await page.reload();
  await trust('Trust 2 stations');
  await shows(page, /2 stations are adopted and trusted.* On their own, they cannot raise one/);
  assert.deepEqual(await stored(), { trusted: true, adopted: ['CE.A', 'CE.B'], quorums: 1 });

  await report(['CE.A', 'CE.B', 'CE.C']);
  await page.reload();
  await trust('Trust 3 stations');
  await says(page, '3 stations are adopted and trusted');
  assert.deepEqual(await stored(), { trusted: true, adopted: ['CE.A', 'CE.B', 'CE.C'], quorums: 1 });

  await report(['CE.A', 'CE.B', 'CE.C'], [{ ...feedInput, connected: false }]);
  await page.reload();
  await shows(page, 'Detection is on. A feed is disconnected, so its stations cannot raise a warning.');
}
