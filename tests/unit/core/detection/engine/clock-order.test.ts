import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConditionState } from '../../../../../core/detection/kinds/condition-kinds.ts';
import { clampLastReadingTimes, resetReadingOrder } from '../../../../../core/detection/evaluation/clock-correction.ts';
import { withoutRetainedReadings } from '../../../../../core/detection/state/end-runs.ts';
import { trackSenderClock, type SenderClock } from '../../../../../core/detection/engine/sender-clock.ts';

const lasting = { timeUs: 100, countsUs: 1000, value: 7 };
const metrics = {
  x: { newestUs: 100, beyondSinceUs: 50, alarmed: true, lasting },
  y: { newestUs: 80, withinSinceUs: 60 },
};
const STATE = { kind: 'threshold', raised: true, metrics } as const satisfies ConditionState;

const newest = (state: ConditionState): readonly number[] =>
  Object.values(state.metrics).map(({ newestUs }) => newestUs);

test('a clock was set back when nonces go on and times do not', () => {
  const before: SenderClock = { key: 'k', nonce: 5, createdUs: 100 };
  const next = (nonce: number, createdUs: number, key = 'k') => trackSenderClock(before, { key, nonce, createdUs });
  assert.deepEqual(next(6, 99), { clock: { key: 'k', nonce: 6, createdUs: 99 }, wasSetBack: true });
  assert.equal(next(6, 100).wasSetBack, false);
  assert.deepEqual(next(5, 99), { clock: before, wasSetBack: false }, 'the same again');
  assert.deepEqual(next(4, 99), { clock: before, wasSetBack: false }, 'one that was overtaken');
  assert.deepEqual(next(1, 99, 'other'), { clock: { key: 'other', nonce: 1, createdUs: 99 }, wasSetBack: false });
  assert.equal(trackSenderClock(undefined, before).clock, before);
});

test('readings after what an envelope has reached are news again, and what was old before it stays old', () => {
  assert.deepEqual(newest(clampLastReadingTimes(STATE, 90)), [90, 80]);
  assert.equal(clampLastReadingTimes(STATE, 100), STATE);
  const before = { ...STATE, metrics: { x: { newestUs: 95 } } };
  assert.deepEqual(newest(clampLastReadingTimes(STATE, 70, before)), [95, 70]);
  const gathering = {
    kind: 'deviation',
    raised: false,
    inputs: {},
    gathered: { timeUs: 100, values: {} },
    metrics,
  } as const;
  const allowed = clampLastReadingTimes(gathering, 90);
  assert.ok(allowed.kind === 'deviation' && allowed.gathered === undefined);
});

test('when a clock was set back nothing is old, and what holds began just then', () => {
  const begun = resetReadingOrder({ ...STATE, toldUs: 500 }, 30, 2000);
  assert.deepEqual(begun.metrics, {
    x: { newestUs: 0, beyondSinceUs: 30, alarmed: true, lasting: { ...lasting, timeUs: 30, countsUs: 2000 } },
    y: { newestUs: 0, withinSinceUs: 30 },
  });
  assert.deepEqual([begun.raised, begun.toldUs], [true, 30]);
});

test('when a clock was set back what was told is in the past, and nothing waits', () => {
  const told = { toldUs: 20, untoldUs: 40, raises: [10, 50], levels: [{ raised: true, metrics }] };
  const waiting = { waiting: [{ metric: 'x', timeUs: 100, value: 1 }], watermarkUs: 90, arrivedUs: 1, reachedUs: 95 };
  const begun = resetReadingOrder({ ...STATE, ...told, ...waiting }, 30, 2000);
  assert.deepEqual([begun.toldUs, begun.untoldUs, begun.raises], [20, 30, [10, 30]]);
  assert.equal(begun.levels?.[0]?.metrics['x']?.beyondSinceUs, 30);
  assert.deepEqual([begun.waiting, begun.watermarkUs, begun.arrivedUs, begun.reachedUs], Array(4).fill(undefined));
  const nothing = resetReadingOrder(STATE, 30, 2000);
  assert.deepEqual([nothing.untoldUs, 'levels' in nothing && nothing.levels], [undefined, undefined]);
});

test('when a clock was set back a rate has no earlier readings, and a sample is gathered anew', () => {
  const rate = { kind: 'rate', raised: false, metrics, samples: { x: [[1, 2]] }, newest: { x: [1, 2] } } as const;
  const begun = resetReadingOrder(rate, 30, 2000);
  assert.ok(begun.kind === 'rate');
  assert.deepEqual([begun.samples, begun.newest], [{}, undefined]);
  const gathering = {
    kind: 'deviation',
    raised: false,
    metrics,
    inputs: {},
    gathered: { timeUs: 1, values: {} },
  } as const;
  const anew = resetReadingOrder(gathering, 30, 2000);
  assert.ok(anew.kind === 'deviation' && anew.gathered === undefined);
});

test('where only readings decide, none lasts', () => {
  const state = withoutRetainedReadings(STATE);
  assert.equal(state.metrics.x.lasting, undefined);
  assert.equal(state.metrics.x.beyondSinceUs, 50);
});
