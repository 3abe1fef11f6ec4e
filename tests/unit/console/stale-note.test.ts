import assert from 'node:assert/strict';
import { test } from 'node:test';
import { en } from '../../../console/i18n/en.ts';
import { describeStaleBacktest } from '../../../console/pages/rule/stale-note.ts';

test('the backtest of a rule for stale values says when a value that is already stale raises its alert', () => {
  const nameOf = (id: string): string => id.toUpperCase();
  const back = { device: 'fridge', ended_at: '2026-12-26T05:00:00.000Z' };
  assert.match(
    describeStaleBacktest([back, { device: 'freezer', ended_at: null }], en.rule, nameOf),
    /^Already stale on: FREEZER\. For a value that is already stale, the time counts from/,
  );
  assert.match(describeStaleBacktest([back], en.rule, nameOf), /^For a value/);
});
