import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initialForm } from '../../../console/pages/device/limit-form.ts';
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';

test('a limit opens in its own unit, unless it is round in the usual one', () => {
  const open = (above: number) => {
    const present = { limit: { exempt: false, duration_s: 0, unit: 'degF', below: null, above } };
    const probe = { metric: 'temperature', unit: 'Cel', value: -18 };
    const { high, unit } = initialForm(probe, present as DeviceLimits['items'][number]);
    return `${high} ${unit}`;
  };
  assert.deepEqual([open(10), open(41)], ['10 degF', '5 Cel']);
});
