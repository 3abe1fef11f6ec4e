import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shareWithin } from '../../../../measure/bench/api/histogram-share.ts';
import { Calibration, referenceSignatures } from '../../../../measure/bench/calibration.ts';

test('a limit is unchanged on the reference machine and scales with the time of a signature', () => {
  const limit = referenceSignatures(100);
  const passes = (signatureUs: number, ms: number) => ms <= new Calibration(signatureUs).toMs(limit);
  assert.deepEqual([passes(82, 99), passes(82, 101)], [true, false]);
  assert.deepEqual([passes(164, 199), passes(164, 201)], [true, false]);
  assert.deepEqual([passes(41, 49), passes(41, 51)], [true, false]);
});

test('the share within a limit is exact at a bucket bound and interpolated between bounds', () => {
  const buckets = [
    { upperS: 0.1, count: 80 },
    { upperS: 0.3, count: 90 },
    { upperS: Infinity, count: 100 },
  ];
  const shares = [0.05, 0.1, 0.2, 5].map((limitS) => shareWithin(buckets, limitS).toFixed(2));
  assert.deepEqual(shares, ['0.40', '0.80', '0.85', '0.90']);
  assert.equal(shareWithin([], 0.1), NaN);
});
