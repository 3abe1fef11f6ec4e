import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  flushReorderBuffer,
  reorderFlushDueUs,
  bufferReading,
  type ReorderBuffer,
} from '../../../../../core/detection/state/reorder-buffer.ts';

const LATENESS_US = 10;
const reading = (timeUs: number, metric = 'x', value = 1) => ({ device: 'dev-1', metric, timeUs, value });
const waiting = (timeUs: number, metric = 'x', value = 1) => ({ metric, timeUs, value });

function take(before: ReorderBuffer, given: ReturnType<typeof reading>, arrivedUs = 1000, reachedUs?: number) {
  const { readings, buffer, delayUs } = bufferReading(before, given, LATENESS_US, { arrivedUs, reachedUs });
  return { times: readings.map(({ timeUs }) => timeUs), buffer, delayUs };
}

/** What waits after a reading that is news. */
function leftAfter(before: ReorderBuffer, given: ReturnType<typeof reading>, arrivedUs?: number): ReorderBuffer {
  const { buffer } = take(before, given, arrivedUs);
  assert.ok(buffer !== undefined);
  return buffer;
}

test('a reading waits until one has come that is so much newer', () => {
  const first = leftAfter({}, reading(100));
  assert.deepEqual(first, { waiting: [waiting(100)], watermarkUs: 90, arrivedUs: 1000 });
  const second = leftAfter(first, reading(109), 1005);
  assert.deepEqual([second.waiting?.length, second.watermarkUs, second.arrivedUs], [2, 99, 1005]);
  assert.deepEqual(take(second, reading(110), 1003), {
    times: [100],
    buffer: { waiting: [waiting(109), waiting(110)], watermarkUs: 100, arrivedUs: 1005 },
    delayUs: 895,
  });
  assert.deepEqual(take(second, reading(130)).times, [100, 109]);
});

test('what comes behind the watermark is too late, and the same again is no news', () => {
  const before: ReorderBuffer = { waiting: [waiting(109), waiting(110)], watermarkUs: 100, arrivedUs: 1000 };
  assert.equal(take(before, reading(100)).buffer, undefined);
  assert.equal(take(before, reading(109)).buffer, undefined);
  assert.deepEqual(take(before, reading(101)).buffer?.waiting, [waiting(101), waiting(109), waiting(110)]);
});

test('of one time the order is that of metrics and values, whichever came first', () => {
  const all = [reading(100, 'y', 1), reading(100, 'x', 2), reading(100, 'x', 1)];
  for (const given of [all, all.toReversed()]) {
    let state: ReorderBuffer = {};
    for (const each of given) state = leftAfter(state, each);
    assert.deepEqual(state.waiting, [waiting(100, 'x', 1), waiting(100, 'x', 2), waiting(100, 'y', 1)]);
  }
});

test('a reading ahead of its envelope makes nothing late that comes after what the envelope has reached', () => {
  const ahead = take({}, reading(500), 1000, 105);
  assert.deepEqual(ahead.buffer, { waiting: [waiting(500)], watermarkUs: 95, arrivedUs: 1000, reachedUs: 105 });
  assert.deepEqual(flushReorderBuffer(ahead.buffer, 'dev-1').buffer, { watermarkUs: 105 });
});

test('what waits is let go in order when nothing has come for as long', () => {
  const before: ReorderBuffer = { waiting: [waiting(109), waiting(110)], watermarkUs: 100, arrivedUs: 1000 };
  assert.equal(reorderFlushDueUs(before, LATENESS_US + 0.4), 1010);
  assert.deepEqual(flushReorderBuffer(before, 'dev-1'), {
    readings: [reading(109), reading(110)],
    buffer: { watermarkUs: 110 },
    delayUs: 890,
  });
  assert.equal(reorderFlushDueUs({ watermarkUs: 100 }, LATENESS_US), undefined);
  assert.deepEqual(flushReorderBuffer({ watermarkUs: 100 }, 'dev-1'), { readings: [], buffer: undefined, delayUs: 0 });
});

test('a reading that waits keeps its unit and its position', () => {
  const whole = { ...reading(100), unit: 'm', position: { lat: 47, lon: 19 } };
  const { buffer } = bufferReading({}, whole, LATENESS_US, { arrivedUs: 1000 });
  assert.ok(buffer !== undefined);
  assert.deepEqual(flushReorderBuffer(buffer, 'dev-1').readings, [whole]);
});
