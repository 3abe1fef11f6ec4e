import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewaySyncReplySchema } from '../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  openConsoleBrowser,
  shows,
} from '../../support/console-browser.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi } from '../../support/running-api.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

test('Replace hardware offers a sensor once it reports, and saves the fields and units that it shows', async () => {
  await using api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await using _worker = startRegistryWorker(api.stores);
  const gateway = await GatewayClient.enrol(api, 'home');
  await gateway.announce(heardSensor('fridge'));
  valueOf(await adoptSensor(api.stores, ADMIN, 'home', { sensor: 'fridge' }));
  await api.stores.database.query(
    `INSERT INTO metrics VALUES ('fridge', 1, 'temperature', 'Cel'), ('fridge', 2, 'door', NULL)`,
  );
  await new Registry(api.stores.database).applyRules([
    thresholdRule({ id: 'both', scope: { metrics: ['temperature', 'door'] } }),
  ]);
  await api.signInAs({ handle: 'ana', role: 'admin' });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/devices/fridge#welcome=${await api.createLink('ana')}`);
  await click(page, 'Replace hardware…');
  await shows(page, 'No new sensor is waiting', 'dialog[open]');

  const values = [{ metric: 'temp', field: 'temp', value: 39, unit: 'Cel', unit_source: 'guess' as const }];
  await gateway.announce(heardSensor('fridge'), heardSensor('esp32', { source: 'flat-json', values }));
  await shows(page, /esp32 \(gateway home\)\s*Temp 39 New/, 'dialog[open]');
  await clickOn(page, 'dialog[open] [type=radio]');
  await shows(page, /Guessed.*Choose its field, or leave it out/s, 'dialog[open]');
  await assertForEverybody(page);
  await choose(page, 'Unit of Temperature', '°F');
  await choose(page, 'Door', 'Leave out');
  await shows(page, 'Its limits and rules get no more readings', 'dialog[open]');
  await clickOn(page, 'dialog[open] .btn.main:enabled');
  await shows(page, 'Hardware replaced');
  const [adoption] = gatewaySyncReplySchema.parse((await gateway.sync()).body).adopted ?? [];
  assert.deepEqual([adoption?.sensor, adoption?.fields], ['esp32', { temp: ['temperature', 'degF'] }]);
});
