import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { eventually } from '../../support/eventually.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import { startIngestHere } from '../../support/running-ingest.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('a broker that ingest cannot reach is a problem until it answers again', async () => {
  await using stores = await openWorkerStores();
  await using broker = await startMosquitto();
  await using _ingest = await startIngestHere(stores.server.url, { MQTT_URL: broker.url }, {}, { 'check broker': 200 });
  const { database, redis } = stores;
  const monitor = new HealthMonitor({ database, redis });
  const levelOfBroker = async () =>
    (await monitor.invalidate().report()).findings.find(({ code }) => code === 'broker-down')?.level;
  assert.equal(await levelOfBroker(), undefined);

  await broker.stop();
  await eventually(async () => assert.equal(await levelOfBroker(), 'problem'));
  await broker.restart();
  // A failure that is not withdrawn expires after 30 s.
  await eventually(async () => assert.equal(await levelOfBroker(), undefined), 20_000);
});
