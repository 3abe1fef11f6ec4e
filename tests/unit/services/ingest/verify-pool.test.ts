import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SENML_JSON } from '../../../../contracts/protocol/unverified-envelope.ts';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { VerifierThreadPool } from '../../../../services/ingest/verify/verify-pool.ts';
import { eventually } from '../../../support/eventually.ts';

const OPTIONS = { verifier: 'node', threads: 2, maxReadingAgeUs: 1e9, maxReadingAheadUs: 1e9 } as const;
/** An envelope of this size is meant for a thread. */
const LARGE_BYTES = 20_000;

function open(options = {}, onStartFailure: (error: unknown) => void = assert.ifError): VerifierThreadPool {
  return new VerifierThreadPool({ ...OPTIONS, ...options }, { observeSeconds: () => undefined, onStartFailure });
}

async function verifyForgery(pool: VerifierThreadPool, nonce: number, contentBytes = 64): Promise<void> {
  const result = await pool.verify({
    deviceId: parseDeviceId('dev-1')!,
    key: 'k',
    publicKey: '',
    nonce,
    createdUs: 0,
    receivedUs: 0,
    digestBase64: undefined,
    mediaType: SENML_JSON,
    signature: new Uint8Array(64),
    signed: new Uint8Array(64),
    content: new Uint8Array(contentBytes),
  });
  assert.equal(result?.kind, 'refused');
}

test('light traffic starts no thread', async () => {
  const pool = open();
  await verifyForgery(pool, 0);
  await pool.close();
  assert.ok(!pool.hasThreads);
});

test('no envelope waits for threads that are loading, but closing does, because Node aborts when one is ended before', async () => {
  const pool = open();
  await verifyForgery(pool, 0, LARGE_BYTES);
  assert.ok(!pool.hasThreads);
  await pool.close();
  assert.ok(pool.hasThreads);
});

test('a thread that cannot start is an error, and keeps nobody from closing the pool', async () => {
  const failures: unknown[] = [];
  const pool = open({ threads: 1, maxReadingAgeUs: NaN }, (error) => failures.push(error));
  await verifyForgery(pool, 0, LARGE_BYTES);
  await pool.close();
  assert.equal(failures.length, 1);
});

test('light traffic needs no thread, a flood goes to the threads, and the envelopes of a device stay in order', async (t) => {
  const pool = open();
  t.after(() => pool.close());
  await verifyForgery(pool, 0, LARGE_BYTES);
  await eventually(() => assert.ok(pool.hasThreads, 'no threads'));
  // Each reading of the clock takes a millisecond, and so does each verification.
  let nowMs = Math.ceil(performance.now()) + 1000;
  t.mock.method(performance, 'now', () => (nowMs += 1));
  const order: number[] = [];
  const forge = async (nonce: number) => {
    await verifyForgery(pool, nonce);
    order.push(nonce);
  };
  const flood = Array.from({ length: 30 }, (_, nonce) => forge(nonce));
  assert.equal(pool.waiting, 20);
  nowMs += 1000;
  await Promise.all([...flood, forge(30)]);
  assert.deepEqual(order, [...Array(31).keys()]);

  await setImmediate();
  const light = forge(31);
  assert.equal(pool.waiting, 0);
  await light;
});
