import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { openIngestWithBroker, type IngestWithBroker } from '../../support/ingest-with-broker.ts';
import { ENVELOPE_KINDS, partsOf } from '../../support/sealed-envelopes.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { readSample } from '../../support/running-ingest.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const [, jws] = ENVELOPE_KINDS;
const EVERY_MS = 50;
const LARGE_PACK = Array.from({ length: 300 }, (_, index) => ({ n: `pga`, u: 'm/s2', v: 0.1, t: -index / 100 }));

let clock: ManualClock;
let platform: IngestWithBroker;
let small: SignedDevice;
let large: SignedDevice;
before(async () => {
  clock = new ManualClock('performance.now', 'setInterval');
  platform = await openIngestWithBroker({
    TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '100000',
    TELLTALE_INGEST_LIMIT_ADDRESS_PER_S: '100000',
  });
  large = await platform.addDevice();
  do small = await platform.addDevice();
  while (shardOf(small.id, SHARD_COUNT) !== shardOf(large.id, SHARD_COUNT));
});
after(async () => {
  clock[Symbol.dispose]();
  await platform[Symbol.asyncDispose]();
});

/** As the worker does that has the shard of both devices. */
async function reportLag(lagMs: number): Promise<void> {
  const { redis } = platform.stores;
  await redis.set(redisKeys.detectLag(shardOf(large.id, SHARD_COUNT)), lagMs);
}

const readRefused = () =>
  readSample(platform.ingest.adminUrl, 'ingest_reduced_capacity_total{cause="detection-behind"}');

async function untilBehind(shards: number): Promise<void> {
  await eventually(async () => {
    clock.advance(EVERY_MS);
    assert.equal(await readSample(platform.ingest.adminUrl, 'ingest_behind_shards'), shards);
  });
}

const sendSmall = () => platform.sendByHttp(small.apiKey.text, { kind: 'request', request: small.request() });
const sendLarge = () => platform.sendByHttp(large.apiKey.text, { kind: 'request', request: large.pack(LARGE_PACK) });

/** One after the other for a time, one of the small device to five of the large one. */
async function sendBoth(forMs: number): Promise<{ small: number[]; large: number[] }> {
  const answers = { small: [] as number[], large: [] as number[] };
  const untilMs = performance.now() + forMs;
  while (performance.now() < untilMs) {
    answers.small.push((await sendSmall()).status);
    for (let count = 0; count < 5; count += 1) {
      answers.large.push((await sendLarge()).status);
      clock.advance(EVERY_MS);
    }
  }
  return answers;
}

test('while detection is behind, who sends much is told to come back and who sends little is not; without a report all pass', async () => {
  const before = await sendBoth(2500);
  assert.deepEqual(new Set([...before.small, ...before.large]), new Set([202]));

  await reportLag(800);
  const behind = { small: [] as number[], large: [] as number[] };
  // Ingest reads the lag on a real timer, which a fast machine can outrun. The devices keep sending meanwhile.
  const refused = await eventually(async () => {
    const answers = await sendBoth(2500);
    behind.small.push(...answers.small);
    behind.large.push(...answers.large);
    const count = behind.large.filter((status) => status === 503).length;
    assert.ok(count > 5, `${count} of ${behind.large.length} were refused`);
    // The queue's bound admits nothing large until a later reading of the lag shows progress.
    assert.ok(answers.large.slice(answers.large.indexOf(503)).includes(202), 'all were refused');
    return count;
  });
  assert.deepEqual(new Set(behind.small), new Set([202]));
  assert.equal(await readSample(platform.ingest.adminUrl, 'ingest_behind_shards'), 1);
  assert.equal(await readRefused(), refused);
  // A balancer would only move the load.
  assert.equal((await fetch(`${platform.ingest.adminUrl}/readyz`)).status, 200);

  // The worker that said so is gone.
  await platform.stores.redis.del(redisKeys.detectLag(shardOf(large.id, SHARD_COUNT)));
  await untilBehind(0);
  assert.deepEqual(new Set((await sendBoth(500)).large), new Set([202]));
});

test('over MQTT the excess has no receipt, leaves the broker, and holds nobody up', async () => {
  const payloadOf = (device: SignedDevice, records: unknown) => {
    const sealed = jws!.seal(partsOf(device, { content: Buffer.from(JSON.stringify(records)) }));
    assert.ok(sealed.kind === 'payload');
    return sealed.payload;
  };
  await sendBoth(500);
  await reportLag(800);
  await untilBehind(1);
  const refusedBefore = await readRefused();
  const sent = 60;
  for (let count = 0; count < sent; count += 1) await platform.publish(large.id, payloadOf(large, LARGE_PACK));
  // The clock stands still, so the small device would wait forever if it queued behind the excess.
  const receipt = await platform.sendByMqtt(small.id, {
    kind: 'payload',
    mediaType: '',
    payload: payloadOf(small, [{ n: 'pga', u: 'm/s2', v: 0.1 }]),
  });
  assert.equal(receipt.status, 202);
  await eventually(async () =>
    assert.equal((await readRefused()) - refusedBefore + platform.receiptsOf(large.id).length, sent),
  );
  const answered = platform.receiptsOf(large.id).length;
  assert.ok(answered < sent, 'everything was taken');
  // Nothing of it comes again from the broker once there is room.
  await reportLag(0);
  await untilBehind(0);
  // One more message for each connection to the broker, which would arrive behind any redelivery.
  for (let count = 0; count < 4; count += 1)
    await platform.sendByMqtt(large.id, { kind: 'payload', mediaType: '', payload: payloadOf(large, LARGE_PACK) });
  assert.equal(platform.receiptsOf(large.id).length, answered + 4);
});
