import assert from 'node:assert/strict';
import { test } from 'node:test';
import pg from 'pg';
import { RESTORED_NOTE } from '../../../core/alerts/end-cause.ts';
import type { ReportExcursion } from '../../../contracts/api/records.ts';
import { joinExcursions } from '../../../control/fleet/records/join-excursions.ts';

const [start, at] = ['2026-01-01T10:00:00.000Z', '2026-01-01T11:00:00.000Z'];
const next: ReportExcursion = {
  alert: 'next',
  headline: 'Silent',
  severity: 'Moderate',
  status: 'Actual',
  state: 'active',
  measure: 'silence',
  metric: null,
  condition: 'above',
  threshold: 600,
  value: null,
  unit: null,
  started_at: start,
  ended_at: null,
  duration_s: null,
  peak: null,
  cancelled_at: null,
  unmonitored: false,
  actions: [],
};

test('a silence that outlasts a restore is one excursion, although its new alert names no metric', async () => {
  const actions = [{ kind: 'cancelled' as const, at, by: 'telltale', name: null, text: RESTORED_NOTE }];
  const first: ReportExcursion = {
    ...next,
    alert: 'first',
    state: 'cancelled',
    metric: 'freezer',
    cancelled_at: at,
    actions,
  };
  const alerts = [first, next].map((excursion, beganMs) => ({
    rule: 'silent',
    beganMs,
    endedMs: beganMs + 1,
    excursion,
  }));
  // Overlapping excursions need no query, so the pool never connects.
  const listed = await joinExcursions(new pg.Pool(), 'fridge', alerts);
  assert.deepEqual(
    listed.map(({ excursion: { alert, metric } }) => [alert, metric]),
    [['next', 'freezer']],
  );
});

test('consumption that is handed over to a stricter limit is one excursion', async () => {
  const used = { ...next, measure: 'rate', metric: 'water', per: 'day', unit: 'l' } as const;
  const first = { ...used, alert: 'first', state: 'cancelled', cancelled_at: at, threshold: 5 } as const;
  const alerts = [first, { ...used, threshold: 3 }].map((excursion, index) => ({
    rule: `limit-${index}`,
    beganMs: index,
    endedMs: index + 1,
    excursion,
  }));
  const listed = await joinExcursions(new pg.Pool(), 'meter', alerts);
  assert.deepEqual(
    listed.map(({ excursion }) => [excursion.state, excursion.threshold, excursion.later_thresholds]),
    [['active', 5, [3]]],
  );
});
