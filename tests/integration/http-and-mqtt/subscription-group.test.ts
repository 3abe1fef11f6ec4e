import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectAsync } from 'mqtt';
import { mqttTopics } from '../../../contracts/protocol/mqtt-topics.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadSubscriptionGroup } from '../../../services/ingest/mqtt/subscription-group.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestWithBroker } from '../../support/ingest-with-broker.ts';
import { DEFAULT_LIMITS, startIngestHere } from '../../support/running-ingest.ts';
import { ENVELOPE_KINDS, partsOf } from '../../support/sealed-envelopes.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

const cose = ENVELOPE_KINDS.find(({ name }) => name === 'cose')!;

test('by default, a login in the group "telltale" takes nothing from ingest, whose sessions leave that group', async () => {
  const connections = { TELLTALE_INGEST_MQTT_CONNECTIONS: '4' };
  await using platform = await openIngestWithBroker({ ...connections, TELLTALE_INGEST_MQTT_GROUP: 'telltale' });
  const device = await platform.addDevice();
  await platform.ingest[Symbol.asyncDispose]();
  const queued = cose.seal(partsOf(device));
  assert.ok(queued.kind === 'payload');
  await platform.publish(device.id, queued.payload);

  const settings = {
    ...DEFAULT_LIMITS,
    ...connections,
    TELLTALE_SHARDS: String(SHARD_COUNT),
    MQTT_URL: platform.broker.url,
  };
  await using _ingest = await startIngestHere(platform.stores.server.url, settings);
  await eventually(() => assert.equal(platform.receiptsOf(device.id)[0]?.status, 202));
  const other = await connectAsync(platform.broker.url, { protocolVersion: 5 });
  await using _other = { [Symbol.asyncDispose]: () => other.endAsync(true) };
  let copies = 0;
  other.on('message', () => (copies += 1));
  await other.subscribeAsync(mqttTopics.sharedTelemetry('telltale'), { qos: 1 });
  // This broker has no access list. The other login gets a whole round of messages once it is alone in its group.
  await eventually(async () => {
    const before = copies;
    for (let sent = 0; sent < 5; sent += 1) await platform.sendByMqtt(device.id, cose.seal(partsOf(device)));
    assert.equal(copies - before, 5);
  });
});

test('the default group is secret, and survives a new broker password or the loss of Redis', async () => {
  await using stores = await openWorkerStores();
  const load = (password: string) => loadSubscriptionGroup(stores.redis, `mqtt://_ingest:${password}@broker`);
  const group = await load('first');
  assert.equal(await load('second'), group);
  await stores.redis.del(redisKeys.mqttGroup);
  assert.equal(await load('first'), group);
  await stores.redis.del(redisKeys.mqttGroup);
  assert.notEqual(await load('second'), group);
});
