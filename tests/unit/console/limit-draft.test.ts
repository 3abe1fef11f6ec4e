import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  conditionOf,
  initialDraft,
  inUnit,
  isBeyondDraft,
  problemOf,
  withPreset,
  type LimitDraft,
} from '../../../console/components/value/limit-draft.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';

const FREEZER = { metric: 'temperature', unit: 'Cel', value: -18 };
const UNWATCHED: MetricAlerting = { limit: null, levels: [], other_rules: [], notified: null };

const IN_FAHRENHEIT = { exempt: false, duration_s: 0, unit: 'degF', below: -10, above: 10 };
const openLimit = () => initialDraft(FREEZER, { ...UNWATCHED, limit: IN_FAHRENHEIT } as MetricAlerting);

function savedBounds(draft: LimitDraft) {
  const { below, above, unit } = conditionOf(draft) ?? {};
  return [below, above, unit];
}

test('a limit opens in the display unit, and is saved as it was unless a number is edited', () => {
  const draft = openLimit();
  assert.deepEqual([draft.below, draft.above, draft.unit], ['-23.33', '-12.22', 'Cel']);
  assert.deepEqual(savedBounds({ ...draft, above: '-12,22', delay: '5 min' }), [-10, 10, 'degF']);
});

test('editing one side saves the display unit, and does not round the other side', () => {
  assert.deepEqual(savedBounds({ ...openLimit(), above: '-15' }), [-23.333333333, -15, 'Cel']);
  assert.deepEqual(savedBounds({ ...openLimit(), above: '' }), [-23.333333333, undefined, 'Cel']);
});

test('changing the unit converts a draft, and changing it back restores it', () => {
  const converted = inUnit({ ...initialDraft(FREEZER, UNWATCHED), above: '-15.125' }, 'degF');
  assert.deepEqual([converted.above, converted.below, converted.unit], ['4.78', '', 'degF']);
  assert.equal(inUnit(converted, 'Cel').above, '-15.125');
});

test('a draft is in the display unit, also after a preset', () => {
  const draft = withPreset(initialDraft({ ...FREEZER, display_unit: 'degF' }, UNWATCHED), 'fridge');
  assert.deepEqual(conditionOf(draft), {
    above: 46.4,
    below: 35.6,
    unit: 'degF',
    per: null,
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

const METER = { metric: 'water', unit: 'm3', display_unit: 'l', value: 900, counter: true } as const;

function openMeterLimit(fields: object): LimitDraft {
  const limit = { exempt: false, duration_s: 0, unit: 'm3', below: null, ...fields };
  return initialDraft(METER, { ...UNWATCHED, limit } as MetricAlerting);
}

test("a counter's limit keeps what it compares, and only one on the reading is compared with the reading", () => {
  const hourly = openMeterLimit({ above: 0.1, per: 'hour' });
  assert.deepEqual([hourly.above, conditionOf(hourly)?.per, isBeyondDraft(METER, hourly)], ['100', 'hour', false]);
  const total = openMeterLimit({ above: 800 });
  assert.deepEqual([conditionOf(total)?.per, isBeyondDraft(METER, total)], [null, true]);
});

test('a negative amount of consumption cannot be saved', () => {
  assert.equal(problemOf({ ...initialDraft(METER, UNWATCHED), above: '-1' }), 'amount');
});
