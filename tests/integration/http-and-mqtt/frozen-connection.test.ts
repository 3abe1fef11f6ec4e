import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { standBefore, type CutOffServer } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestWithBroker, type Answer, type IngestWithBroker } from '../../support/ingest-with-broker.ts';
import { ENVELOPE_KINDS, partsOf } from '../../support/sealed-envelopes.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';
import { sweep } from '../../support/sweeps.ts';

/** The connection also stays frozen until messages have overtaken those that wait in it. */
const MIN_FROZEN_MS = sweep({ sample: 0, whole: 6000 });
const DEVICES = 6;
const PACKS_PER_DEVICE = 40;

let between: CutOffServer;
let platform: IngestWithBroker;
before(async () => {
  platform = await openIngestWithBroker({ TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '1000' }, async (brokerUrl) => {
    const { server, url } = await standBefore(brokerUrl);
    between = server;
    return url;
  });
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await between[Symbol.asyncDispose]();
});

/** A device that publishes without waiting for receipts, as a sensor does. */
class Publisher {
  readonly device: SignedDevice;
  /** Payloads by nonce. */
  readonly sent = new Map<number, Uint8Array>();

  constructor(device: SignedDevice) {
    this.device = device;
    for (let pack = 0; pack < PACKS_PER_DEVICE; pack += 1) {
      const parts = partsOf(device);
      const sealed = ENVELOPE_KINDS[1 + (pack % 2)]!.seal(parts);
      assert.ok(sealed.kind === 'payload');
      this.sent.set(parts.nonce, sealed.payload);
    }
  }

  receipts(): readonly Answer[] {
    return platform.receiptsOf(this.device.id);
  }

  unanswered(): readonly Uint8Array[] {
    const answered = new Set(this.receipts().map(({ nonce }) => Number(nonce)));
    return [...this.sent].flatMap(([nonce, payload]) => (answered.has(nonce) ? [] : [payload]));
  }

  async publishUnanswered(): Promise<void> {
    for (const payload of this.unanswered()) await platform.publish(this.device.id, payload);
  }
}

const countUnanswered = (publishers: readonly Publisher[]) => publishers.flatMap((each) => each.unanswered()).length;

/** `<device> <nonce>` of every entry of the log. */
async function logged(): Promise<readonly string[]> {
  const entries: string[] = [];
  for (let shard = 0; shard < SHARD_COUNT; shard += 1) {
    for (const [, fields] of await platform.stores.redis.xrange(redisKeys.readings(shard), '-', '+')) {
      const { device, nonce } = JSON.parse(fields[1] ?? '') as { device: string; nonce: number };
      entries.push(`${device} ${nonce}`);
    }
  }
  return entries.sort();
}

test('one of four connections to the broker freezes: nothing is lost, doubled or refused for good', async () => {
  const publishers: Publisher[] = [];
  for (let index = 0; index < DEVICES; index += 1) publishers.push(new Publisher(await platform.addDevice()));
  const [patient, impatient] = [publishers.slice(0, DEVICES / 2), publishers.slice(DEVICES / 2)];
  // Ingest also opens a short-lived connection now and then, to check the broker.
  const connections = await eventually(() => {
    assert.equal(between.open.length, 4);
    return between.open;
  });
  const thaw = between.freezeOne();
  const frozen = delay(MIN_FROZEN_MS);
  for (const publisher of publishers) await publisher.publishUnanswered();
  // The broker deals messages out in turn, so the other connections get three quarters.
  await eventually(() =>
    assert.ok(countUnanswered(publishers) <= (DEVICES * PACKS_PER_DEVICE) / 4, 'too few receipts'),
  );
  const resent = countUnanswered(impatient);
  for (const publisher of impatient) await publisher.publishUnanswered();
  await eventually(() => assert.ok(countUnanswered(impatient) < resent, 'nothing that was sent again got through'));
  await frozen;
  assert.ok(countUnanswered(patient) > 0, 'nothing waited for the connection');
  thaw();
  await eventually(() => assert.equal(countUnanswered(publishers), 0));
  assert.ok(
    connections.every((socket) => between.open.includes(socket)),
    'a connection was given up',
  );

  // What was sent again went another way, and the first one is a replay when it gets through; that takes until it does.
  await eventually(() => {
    const codes = new Set(impatient.flatMap((publisher) => publisher.receipts().map(({ code }) => code)));
    assert.deepEqual(codes, new Set([undefined, 'replay-detected']));
  });
  for (const publisher of patient) {
    assert.deepEqual(new Set(publisher.receipts().map(({ status }) => status)), new Set([202]));
  }
  const expected = publishers.flatMap(({ device, sent }) => [...sent.keys()].map((nonce) => `${device.id} ${nonce}`));
  assert.deepEqual(await logged(), expected.sort());
});
