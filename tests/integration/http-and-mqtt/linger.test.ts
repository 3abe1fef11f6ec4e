import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ADMITTED_PACK_FIELD, parseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestWithBroker, type IngestWithBroker } from '../../support/ingest-with-broker.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { readSample } from '../../support/running-ingest.ts';
import { ENVELOPE_KINDS, partsOf } from '../../support/sealed-envelopes.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

const [, jws] = ENVELOPE_KINDS;
const OLD_READING = '[{"n":"pga","u":"m/s2","v":0.42,"t":-60}]';

/** The tick never comes, so whatever is answered did not wait for it. */
const openWithoutTick = () => openIngestWithBroker({}, undefined, { lingerMs: HOUR_S * 1000 });

async function addDevices(platform: IngestWithBroker, count: number): Promise<SignedDevice[]> {
  const devices = [];
  while (devices.length < count) devices.push(await platform.addDevice());
  // A change that ingest learns of later would end a wait.
  const version = Number(await platform.stores.redis.get(redisKeys.registryVersion));
  await eventually(async () =>
    assert.equal(await readSample(platform.ingest.adminUrl, 'ingest_registry_version'), version),
  );
  return devices;
}

async function post(platform: IngestWithBroker, device: SignedDevice, body?: string) {
  const request = device.request(body === undefined ? {} : { body });
  const { status, code } = await platform.sendByHttp(device.apiKey.text, { kind: 'request', request });
  return code ?? status;
}

function untilWaiting({ ingest }: IngestWithBroker, count: number): Promise<void> {
  return eventually(async () => assert.equal(await readSample(ingest.adminUrl, 'ingest_lingering_messages'), count));
}

async function loggedNonces({ stores }: IngestWithBroker, { id }: SignedDevice): Promise<number[]> {
  const entries = await stores.redis.xrange(redisKeys.readings(shardOf(id, SHARD_COUNT)), '-', '+');
  return entries
    .map(([, fields]) => parseAdmittedPack(fields[fields.indexOf(ADMITTED_PACK_FIELD) + 1]!)!)
    .flatMap(({ device, nonce }) => (device === id ? nonce : []));
}

test('a lone message is acknowledged on the tick, over HTTP and over MQTT', async () => {
  await using platform = await openIngestWithBroker({ TELLTALE_INGEST_LINGER_MS: '20' });
  const [first, second] = await addDevices(platform, 2);
  assert.equal(await post(platform, first!), 202);
  assert.equal((await platform.sendByMqtt(second!.id, jws!.seal(partsOf(second!)))).status, 202);
});

test('waiting messages are written to the log together, and in order', async () => {
  await using platform = await openWithoutTick();
  const [twice, once] = await addDevices(platform, 2);
  const replies = [post(platform, twice!), post(platform, once!)];
  await untilWaiting(platform, 2);
  assert.deepEqual(await loggedNonces(platform, twice!), []);

  replies.push(post(platform, twice!));
  assert.deepEqual(await Promise.all(replies), [202, 202, 202]);
  assert.equal(await readSample(platform.ingest.adminUrl, 'admit_duration_seconds_count'), 1);
  const next = twice!.nextNonce();
  assert.deepEqual(await loggedNonces(platform, twice!), [next - 2, next - 1]);
});

test('a revocation ends the wait, and also applies to the waiting messages', async () => {
  await using platform = await openWithoutTick();
  const [kept, revoked] = await addDevices(platform, 2);
  const replies = [post(platform, kept!), post(platform, revoked!)];
  await untilWaiting(platform, 2);
  await platform.registry.setKeyTime(revoked!, 'device_keys', 'revoked_at', new Date(0));
  assert.deepEqual(await Promise.all(replies), [202, 'key-revoked']);
});

test('a device that sends on after each reply does not wait, nor does a gateway with old readings', async () => {
  await using platform = await openWithoutTick();
  const [eager, ...behindGateway] = await addDevices(platform, 4);
  using clock = new ManualClock('performance.now');
  const endWait = () => Promise.all([post(platform, eager!), post(platform, eager!)]);
  await endWait();
  for (let message = 0; message < 3; message += 1) {
    clock.advance(400);
    assert.equal(await post(platform, eager!), 202);
  }

  assert.equal(await post(platform, eager!, OLD_READING), 202);
  for (const device of behindGateway) {
    clock.advance(2000);
    assert.equal(await post(platform, device, OLD_READING), 202);
  }

  clock.advance(4000);
  const live = post(platform, behindGateway[0]!);
  await untilWaiting(platform, 1);
  await endWait();
  assert.equal(await live, 202);
});

test("messages that outnumber the broker's connections do not queue behind waiting ones", async () => {
  await using platform = await openWithoutTick();
  const devices = await addDevices(platform, 10);
  for (let at = 0; at < devices.length; at += 2) {
    const [first, second] = devices.slice(at);
    const waiting = platform.sendByMqtt(first!.id, jws!.seal(partsOf(first!)));
    await untilWaiting(platform, 1);
    const receipts = await Promise.all([waiting, platform.sendByMqtt(second!.id, jws!.seal(partsOf(second!)))]);
    assert.deepEqual(
      receipts.map(({ status }) => status),
      [202, 202],
    );
  }
});
