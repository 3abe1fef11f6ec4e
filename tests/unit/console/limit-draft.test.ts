import assert from 'node:assert/strict';
import { test } from 'node:test';
import { conditionOf, initialDraft, problemOf, withPreset } from '../../../console/components/value/limit-draft.ts';
import { setPreferredTemperatureUnit } from '../../../console/format/display-units.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';

const FREEZER = { metric: 'temperature', unit: 'Cel', value: -18 };
const UNWATCHED: MetricAlerting = { limit: null, levels: [], other_rules: [], notified: null };

test('a limit opens in its own unit, unless it is round in the usual one', () => {
  const open = (above: number) => {
    const limit = { exempt: false, duration_s: 0, unit: 'degF', below: null, above };
    const draft = initialDraft(FREEZER, { ...UNWATCHED, limit } as MetricAlerting);
    return `${draft.above} ${draft.unit}`;
  };
  assert.deepEqual([open(10), open(41)], ['10 degF', '5 Cel']);
});

test('a draft is in the unit that the user prefers, also after a preset', (t) => {
  setPreferredTemperatureUnit('degF');
  t.after(() => setPreferredTemperatureUnit(undefined));
  const draft = withPreset(initialDraft(FREEZER, UNWATCHED), 'fridge');
  assert.deepEqual(conditionOf(draft), {
    above: 46.4,
    below: 35.6,
    unit: 'degF',
    duration_s: 600,
    severity: undefined,
  });
});

test('a draft says why it cannot be saved', () => {
  const empty = initialDraft(FREEZER, UNWATCHED);
  const drafts = [{}, { above: '1,000' }, { above: '2', below: '2' }, { above: '0', delay: 'soon' }, { below: '−2,5' }];
  assert.deepEqual(
    drafts.map((fields) => problemOf({ ...empty, ...fields })),
    ['empty', 'number', 'order', 'delay', undefined],
  );
});
