import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  openConsoleBrowser,
  press,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi } from '../../support/running-api.ts';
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
  await says(page, 'Creates the rule “Temperature out of range” (temperature-2-to-8)');
  await says(page, 'No rule raises an alert if this sensor stops reporting.');
  await assertForEverybody(page);
  await submit();
  await page.waitForSelector('[aria-label="Edit Vaccine fridge"]');
  await clickOn(page, '[aria-label^="Adopt eui"]');
  await page.locator('dialog[open] [name=metric-0]').fill('temperature');
  await page.type('[name=unit-0]', 'Cel');
  await clickOn(page, 'dialog[open] .btn.main');
  await says(page, 'Adds this device to the rule');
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
});
