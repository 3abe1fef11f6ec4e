import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  rateLimitStatusOf,
  formatRateLimitPolicy,
  formatRateLimitHeader,
} from '../../../../core/limits/rate-limit-status.ts';

test('a reply says what is left of a quota, and when it is whole again', () => {
  const policy = { name: 'device', quota: 10, windowS: 60 };
  const status = rateLimitStatusOf({ allowed: true, scarcest: policy, remaining: 7 });
  assert.deepEqual(status, { policy, remaining: 7, resetS: 18 });
  assert.equal(formatRateLimitPolicy(policy), '"device";q=10;w=60');
  assert.equal(formatRateLimitHeader(status), '"device";r=7;t=18');
  const quick = { name: 'address', quota: 3, windowS: 1 };
  assert.equal(rateLimitStatusOf({ allowed: true, scarcest: quick, remaining: 2 }).resetS, 1, 'whole seconds');
});
