import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { dataCentreSchema } from '../../../contracts/api/data-centres.ts';
import type { GatewayStatus } from '../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import { setDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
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
import { GatewayClient, HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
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

  await clickOn(page, '[aria-label="Adopt Vaccine fridge"]');
  await says(page, 'Current value: 4');
  await choose(page, 'Limits', 'Freezer');
  await says(page, 'already outside these limits');
  await choose(page, 'Limits', 'Fridge');
  await says(page, 'No rule raises an alert if this sensor stops reporting.');
  await assertForEverybody(page);
  await submit();
  await page.waitForSelector('[aria-label="Edit Vaccine fridge"]');
  await clickOn(page, '[aria-label^="Adopt eui"]');
  await page.locator('dialog[open] [name=metric-0]').fill('temperature');
  await page.type('[name=unit-0]', 'Cel');
  await clickOn(page, 'dialog[open] .btn.main');
  await says(page, 'Enter a lower limit');
  await press(page, 'Not now');
  const [rule] = await loadActiveRules(api.stores.database);
  assert.deepEqual(rule?.kind === 'threshold' && rule.scope.devices, ['ds18b20-0316a279']);
  await clickOn(page, '[aria-label^="Adopt shake"]');
  await page.locator('dialog[open] [name=model]').fill('RS4D');
  await submit();
  const adopted = (await gateway.sync()).body['adopted'] as { model: unknown; fields: unknown }[];
  assert.deepEqual(
    adopted.map(({ model, fields }) => model ?? fields),
    [null, { TempC: ['temperature', 'Cel'] }, 'RS4D'],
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
  assert.deepEqual(
    browser.faults.filter((fault) => !fault.includes('/ws/alerts')),
    [],
  );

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
  await says(page, 'Delay 6.2 s · Timing quality 90 % · Stalled: NC.A..HNE');
  await says(page, '2 × A record is flagged as a calibration signal.');
  await press(page, 'Adopt 2 stations');
  await says(page, '2 adopted');

  await connectPlannedStations(api, page);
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
