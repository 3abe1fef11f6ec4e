import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { createBrokerCheck } from '../../../services/ingest/mqtt/broker-check.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestWithBroker } from '../../support/ingest-with-broker.ts';

test('a broker that ingest cannot reach is a problem until it answers again', async () => {
  await using platform = await openIngestWithBroker();
  const { database, redis } = platform.stores;
  const monitor = new HealthMonitor({ database, redis });
  const levelOfBroker = async () =>
    (await monitor.invalidate().report()).findings.find(({ code }) => code === 'broker-down')?.level;
  assert.equal(await levelOfBroker(), undefined);

  const check = createBrokerCheck(platform.broker.url, redis);
  await platform.broker.stop();
  await eventually(async () => assert.equal(await levelOfBroker(), 'problem'), 30_000);
  // The recovery is driven from here, to save another period of ingest's check.
  await check();
  await platform.broker.restart();
  await check();
  assert.equal(await levelOfBroker(), undefined);
});
