import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inferFirstContactMs } from '../../../../core/telemetry/first-contact.ts';

test('only a recent reading shows that a device without presence is online', () => {
  assert.equal(inferFirstContactMs([1000, 98_000], 100_000), 98_000);
  assert.equal(inferFirstContactMs([102_000], 100_000), 100_000);
  assert.equal(inferFirstContactMs([1000], 100_000), undefined);
  assert.equal(inferFirstContactMs([], 100_000), undefined);
});
