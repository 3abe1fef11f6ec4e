import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followEnvelope, type Envelope } from '../../../../core/seismology/envelope.ts';

/** One report a second, from 0 s. */
const follow = (peaks: readonly number[]) =>
  peaks.reduce<Envelope | undefined>((before, peak, second) => followEnvelope(before, peak, second * 1e6), undefined);

const DYING_DOWN = [1, 0.8, 0.6, 0.5, 0.4, 0.35];

test('shaking is renewed from its trough, once it has halved and then risen for two reports', () => {
  assert.equal(follow([...DYING_DOWN, 0.5, 1, 1])?.renewedUs, 5e6);
});

test('growth, a short pause, a single spike and a small rise are no renewal', () => {
  assert.equal(follow([0.1, 0.3, 1, 3, 9])?.renewedUs, undefined);
  assert.equal(follow([1, 0.1, 0.1, 3, 3])?.renewedUs, undefined);
  assert.equal(follow([...DYING_DOWN, 5, 0.3])?.renewedUs, undefined);
  assert.equal(follow([...DYING_DOWN, 0.8, 0.8])?.renewedUs, undefined);
});

test('a station that has been at rest starts afresh', () => {
  assert.equal(followEnvelope(follow([...DYING_DOWN, 1, 1]), 1, 60e6).renewedUs, undefined);
});
