import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { runTelltale } from '../../support/command-line.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi } from '../../support/running-api.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

test('the command line shows labels and proposed units, and adopts only with the fields that it is given', async () => {
  await using api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await using _worker = startRegistryWorker(api.stores);
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  const run = (...words: string[]) => runTelltale(['gateways', ...words], settings);
  const gateway = await GatewayClient.enrol(api, 'home');
  const values = [
    { metric: 'co2', field: 'co2', value: 640, unit: null },
    { metric: '1f2e3d4c', field: 'температура', label: 'температура', value: 4, unit: null },
  ];
  await gateway.announce(
    heardSensor('5a6b7c8d', { source: 'flat-json', name: '冷蔵庫', values }),
    heardSensor('leak', { source: 'flat-json', values: [], fields: [{ field: 'ups', value: 'On mains' }] }),
  );

  const { stdout } = await run('show', 'home');
  assert.match(stdout, /^5a6b7c8d +冷蔵庫 .* температура \(1f2e3d4c\)=4$/m);
  assert.match(stdout, /^ {2}5a6b7c8d --field 'co2=co2:ppm'$/m);

  const states = 'on=Water Leak,off=Button Press,ignore=Battery Report|Low: 10%';
  await run('adopt', 'home', '5a6b7c8d');
  await run('adopt', 'home', 'leak', '--field', 'ups=ups:text', '--field', `event=water_leak:${states}`);
  const adopted = (await gateway.sync()).body['adopted'] as { fields: unknown }[];
  assert.deepEqual(
    adopted.map(({ fields }) => fields),
    [null, { ups: ['ups', 'text'], event: ['water_leak', states] }],
  );
  assert.doesNotMatch((await run('show', 'home')).stdout, /--field/);
});
