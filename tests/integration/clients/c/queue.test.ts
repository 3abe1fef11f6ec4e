import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { LATE_READING_THRESHOLD_US } from '../../../../core/telemetry/reading.ts';
import type { DeviceRequest } from '../../../support/c-device.ts';
import { ACCEPTED, httpReply, recordsOf, startRegisteredDevice, valuesOf } from '../../../support/c-replies.ts';

const ERRORS = {
  config: -10,
  name: -11,
  value: -12,
  tooLarge: -13,
  storage: -14,
  corrupt: -15,
  apiKey: -17,
  state: -18,
};
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);

test('bad input is refused when it is given', async () => {
  await using device = await startRegisteredDevice(1000);
  for (const value of [NaN, Infinity, -Infinity]) assert.equal(await device.add(value), ERRORS.value);
  for (const name of ['', 'a"b', 'a b', '_a', 'é', 'a'.repeat(65)])
    assert.equal(await device.add(1, name), ERRORS.name);
  for (const unit of ['', '°C', '"']) assert.equal(await device.add(1, 'temp', unit), ERRORS.name);
  assert.equal(await device.addWaveform([1, 2, 3, 4], { channels: 4 }), ERRORS.name);
  for (const options of [{ exponent: 23 }, { intervalNs: 0 }, { startUs: device.unixUs }]) {
    assert.equal(await device.addWaveform([1, 2], options), ERRORS.value);
  }
  assert.equal(await device.addWaveform([]), ERRORS.value);
  assert.equal(await device.addWaveform(range(0, 250)), ERRORS.tooLarge);
  assert.equal((await device.status()).queued, 0);
  assert.equal(await device.setApiKey(`tt_${'a'.repeat(12)}_${'a'.repeat(36)}`), ERRORS.apiKey);
  for (const options of [
    { host: 'a\r\nB: c' },
    { host: 'http://a' },
    { id: 'a"' },
    { token: 'te_' },
    { queueSize: 9 },
  ]) {
    assert.equal(await device.boot(options), ERRORS.config);
    assert.match(device.log.pop() ?? '', / must /);
    assert.equal(await device.add(1), ERRORS.state);
  }
  await device.boot();
  assert.equal(await device.addWaveform(range(0, 1001)), ERRORS.tooLarge);
});

test('damaged or unreadable storage never replaces the identity', async () => {
  await using device = await startRegisteredDevice();
  const intact = device.storage;
  const flipped = [...intact.keys()].map((at) =>
    Buffer.from(intact.map((byte, index) => (index === at ? byte ^ 1 : byte))),
  );
  device.callbacks.length = 0;
  for (const record of [...flipped, intact.subarray(0, 1), intact.subarray(0, -1), Buffer.alloc(intact.length)]) {
    device.storage = record;
    assert.equal(await device.boot(), ERRORS.corrupt);
  }
  device.allows = (callback) => callback !== 'load';
  assert.equal(await device.boot(), ERRORS.storage);
  assert.equal(device.callbacks.includes('save'), false);
});

test('numbers keep 15 digits, and integers all of theirs', async () => {
  await using device = await startRegisteredDevice();
  const doubles = await fc.sample(fc.double({ noNaN: true, min: -1e308, max: 1e308 }), { numRuns: 200 });
  const exact = [0, 21.5, -0.001, 1013.25, 19.040236, 1e-9, 6.02e23, 2 ** 53 - 1, 999.999999999999];
  for (const value of [...exact, ...doubles]) await device.add(value);
  await device.runFor();
  const sent = valuesOf(device.requests);
  assert.deepEqual(sent.splice(0, exact.length), exact);
  for (const [index, value] of doubles.entries()) {
    assert.ok(Math.abs((sent[index] ?? NaN) - value) <= Math.abs(value) * 1e-14 + 5e-324, `${value} ${sent[index]}`);
  }
});

test('after an outage recent readings go first and in order; older ones follow in batches once they are late', async () => {
  await using device = await startRegisteredDevice();
  for (const second of range(0, 100)) {
    await device.addWaveform(range(second * 40, second * 40 + 40), { intervalNs: 25e6 });
    await device.advance(1000);
  }
  await device.runFor(15_000);
  const [live, backlog] = [device.requests.slice(0, 2), device.requests.slice(2)];
  assert.deepEqual(valuesOf(live, 'acc_x'), range(2000, 4000));
  assert.deepEqual(valuesOf(backlog, 'acc_x'), range(0, 2000));
  assert.equal(valuesOf(backlog.slice(0, 1), 'acc_x').length, 1000);
  for (const request of backlog) {
    const newestS = (recordsOf(request).at(-1)?.bt ?? NaN) + 39 * 0.025;
    assert.ok((request.createdS - newestS) * 1e6 > LATE_READING_THRESHOLD_US);
  }
});

test('on a saturated link live data has priority, and the backlog still drains', async () => {
  await using device = await startRegisteredDevice();
  for (const index of range(0, 2)) await device.addWaveform(range(0, 1000), { startUs: index * 1000 });
  await device.advance(70_000);
  for (const value of range(0, 18)) {
    await device.add(value);
    await device.poll();
    await device.advance(300);
  }
  const lanes = device.requests.map(({ body }) => (body.includes('temp') ? 'L' : 'B')).join('');
  assert.equal(lanes, 'LLLLLLLLBLLLLLLLLB');
});

test('at most six messages precede the newest sample', async () => {
  await using device = await startRegisteredDevice();
  for (const index of range(0, 10)) await device.addWaveform(range(index * 1000, index * 1000 + 1000));
  await device.runFor();
  assert.deepEqual(valuesOf(device.requests, 'acc_x'), range(4000, 10_000));
});

test('overflow drops the oldest readings, counts them and reports the count', async () => {
  await using device = await startRegisteredDevice(1000);
  for (const value of range(0, 50)) await device.add(value);
  await device.runFor();
  const { overflowed, accepted, queued } = await device.status();
  assert.ok(overflowed > 0);
  assert.deepEqual([accepted, queued], [50 - overflowed, 0]);
  assert.deepEqual(valuesOf(device.requests), range(overflowed, 50));
  assert.deepEqual(valuesOf(device.requests, 'queue_dropped'), [overflowed]);
});

test('overflow is logged once during an outage, not only after it', async () => {
  await using device = await startRegisteredDevice(1000);
  device.respond = () => undefined;
  for (const value of range(0, 50)) await device.add(value).then(() => device.runFor(1000));
  assert.equal(device.log.filter((line) => line.includes('queue is full')).length, 1);
});

test('rejected readings are isolated, counted and logged, and the others arrive', async () => {
  await using device = await startRegisteredDevice();
  const stored: DeviceRequest[] = [];
  const problem = { code: 'schema-invalid', detail: 'general', errors: [{ pointer: '/0/u', detail: 'use\nCel' }] };
  device.respond = (request) => {
    if (request.body.includes('"C"')) return httpReply(422, problem);
    if (request.body.length > 600) return httpReply(413, '<html>');
    stored.push(request);
    return ACCEPTED;
  };
  for (const value of range(0, 40)) await device.add(value, 'temp', value % 20 === 7 ? 'C' : 'Cel');
  await device.runFor();
  assert.deepEqual(valuesOf(stored), [...range(0, 7), ...range(8, 27), ...range(28, 40)]);
  assert.equal((await device.status()).rejected, 2);
  assert.match(device.log[0] ?? '', /^dropping readings of temp: HTTP 422 schema-invalid: use.*Cel$/);
});

test('readings added during requests, with overflow and lost replies, are each delivered or counted', async () => {
  await using device = await startRegisteredDevice(3001);
  const choices = await fc.sample(fc.noBias(fc.nat(99)), { numRuns: 997 });
  let [turn, added] = [0, 0];
  const choose = () => choices[turn++ % choices.length] ?? 0;
  const addSome = async () => {
    for (let left = choose() % 4; left > 0; left -= 1) {
      const samples = range(added, (added += 1 + 2 * choose()));
      assert.equal(await device.addWaveform(samples), 0);
    }
    return true;
  };
  const stored: DeviceRequest[] = [];
  device.respond = (request) => {
    assert.ok(request.head.includes(createHash('sha256').update(request.body).digest('base64')));
    if (choose() < 30) return undefined;
    stored.push(request);
    return ACCEPTED;
  };
  device.allows = (callback) => callback !== 'write' || addSome();
  for (let round = 0; round < 100; round += 1) {
    await addSome();
    await device.advance(choose() < 25 ? 63_000 : 4000);
    await device.poll();
  }
  device.allows = () => true;
  await device.runFor(100_000);
  const values = valuesOf(stored, 'acc_x');
  const { accepted, overflowed, queued } = await device.status();
  assert.ok(overflowed > 0 && accepted > 0);
  assert.deepEqual(
    [new Set(values).size, values.length, accepted + overflowed, queued],
    [accepted, accepted, added, 0],
  );
  for (const { vi_: [first = 0, ...rest] = [] } of stored.flatMap(recordsOf)) {
    assert.deepEqual(rest, range(first + 1, first + 1 + rest.length));
  }
});

test('releasing the backlog sends it at once, after live data, and later readings are held back as usual', async () => {
  await using device = await startRegisteredDevice();
  await device.addWaveform([1]);
  await device.advance(51_000);
  await device.addWaveform([2]);
  await device.runFor();
  assert.deepEqual(valuesOf(device.requests, 'acc_x'), [2]);
  await device.addWaveform([3]);
  await device.releaseBacklog();
  await device.runFor();
  assert.deepEqual(valuesOf(device.requests, 'acc_x'), [2, 3, 1]);
  await device.advance(1000);
  await device.addWaveform([4]);
  await device.advance(51_000);
  await device.runFor();
  assert.equal((await device.status()).queued, 1);
});

test('single readings go at once and in order after an outage, unless they need more than six messages', async () => {
  await using device = await startRegisteredDevice();
  for (const [value, waitMs] of [8 * 86_400_000, 15_000, 35_000, 20_000].entries()) {
    await device.add(value);
    await device.advance(waitMs);
  }
  await device.runFor();
  assert.deepEqual(valuesOf(device.requests.splice(0)), [1, 2, 3]);
  assert.equal((await device.status()).rejected, 1);

  for (const value of range(0, 768)) await device.add(value);
  await device.advance(70_000);
  await device.add(768);
  await device.runFor(1000);
  assert.deepEqual(valuesOf(device.requests), [768, ...range(0, 768)]);
});

test('after a 30 s outage of a seismic node, the newest sample arrives in order and within 1.2 s of virtual time', async () => {
  const [blockMs, signingMs, roundTripMs] = [256, 150, 50];
  await using device = await startRegisteredDevice();
  let [blocks, nextBlockUs] = [0, 0];
  const pass = async (ms: number) => {
    await device.advance(ms);
    for (; nextBlockUs + blockMs * 1000 <= device.monotonicUs; nextBlockUs += blockMs * 1000, blocks += 1) {
      const samples = Array<number>(48).fill(blocks);
      await device.addWaveform(samples, { channels: 3, startUs: nextBlockUs, intervalNs: 16e6 });
    }
  };
  await pass(30_000);
  const [recoveredUs, newest] = [device.monotonicUs, blocks - 1];
  device.respond = () => pass(signingMs + roundTripMs).then(() => ACCEPTED);
  const sent = () => [...new Set(valuesOf(device.requests, 'acc_x'))];
  while (!sent().includes(newest)) await device.poll();
  assert.deepEqual([device.requests.length, device.monotonicUs - recoveredUs], [6, 1_200_000]);
  assert.deepEqual(sent(), range(0, sent().length));
  await device.poll();
  assert.ok((await device.status()).queued <= 48, 'one more message catches up');
});
