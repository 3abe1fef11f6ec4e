import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOneRenewal } from '../../support/renewal-takeovers.ts';

test('shaking that returns gets one alert, without a magnitude, although workers take over before and after it', async (t) => {
  const intensity = await assertOneRenewal(t, [30, 34, 40, 44]);
  assert.ok(intensity >= 5, `intensity ${intensity}`);
});
