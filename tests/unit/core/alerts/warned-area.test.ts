import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  alertFiltersSchema,
  canonicalFilterKey,
  matchesFilters,
  restrictFiltersToZones,
  type FilterableAlert,
} from '../../../../core/alerts/alert-filter.ts';
import { matchAlertToZones } from '../../../../core/alerts/warned-area.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

const parse = (filter: unknown) => alertFiltersSchema.parse([filter]);

/** III reaches 62 km at M5, 203 km at M6 and 521 km at M7; a degree is 111 km. */
function earthquake(magnitude: number, position = { lat: 0, lon: 0 }): FilterableAlert {
  const warnedZones = [
    { zone: 'coast', intensity: 6.2 },
    { zone: 'city', intensity: 3.4 },
  ];
  const shaking = { ...shakingOfMagnitude(position, magnitude), warned_zones: warnedZones };
  return { severity: 'Severe', status: 'Actual', rule_kind: 'quorum', position, zones: ['coast'], shaking };
}

const near = (lon: number, radiusM = 1000) => ({ lat: 0, lon, radius_m: radiusM });

for (const [magnitude, filter, expected] of [
  [7, { near: near(2.7) }, true],
  [5, { near: near(2.7) }, false],
  [5, { near: near(2.7, 245_000) }, true],
  [5, { near: near(2.7, 230_000) }, false],
  [6, { bbox: [1.7, -5, 9, 5] }, true],
  [6, { bbox: [1.9, -5, 9, 5] }, false],
  [6, { bbox: [1.7, 1.7, 9, 5] }, false],
  [6, { bbox: [-5, -9, 5, -1.7] }, true],
  [7, { near: near(2.7), min_intensity: 5 }, false],
  [7, { near: near(0.9), min_intensity: 5 }, true],
  [4, { near: near(0), min_intensity: 6 }, false],
  [2, { near: near(0) }, true],
  [4, { min_intensity: 6 }, false],
  [7, { min_intensity: 6 }, true],
  [7, { zones: ['city'] }, true],
  [7, { zones: ['island'] }, false],
  [7, { zones: ['city'], min_intensity: 4 }, false],
  [7, { zones: ['city', 'coast'], min_intensity: 6 }, true],
  [7, { zones: ['coast'], min_intensity: 7 }, false],
] as const) {
  test(`an M${magnitude} at 0, 0 ${expected ? 'matches' : 'does not match'} ${JSON.stringify(filter)}`, () => {
    assert.equal(matchesFilters(parse(filter), earthquake(magnitude)), expected);
  });
}

test('shaking reaches a box across the antimeridian', () => {
  assert.equal(matchesFilters(parse({ bbox: [-179, -1, -170, 1] }), earthquake(6, { lat: 0, lon: 179.5 })), true);
  assert.equal(matchesFilters(parse({ bbox: [-178, -1, -170, 1] }), earthquake(6, { lat: 0, lon: 179.5 })), false);
});

test('min_intensity hides no alert that has no estimate of shaking', () => {
  const flood = { ...earthquake(7), rule_kind: 'threshold', shaking: undefined };
  for (const area of [{}, { zones: ['coast'] }, { near: near(0) }]) {
    assert.equal(matchesFilters(parse({ ...area, min_intensity: 9 }), flood), true);
  }
  assert.equal(matchesFilters(parse({ near: near(1), min_intensity: 3 }), flood), false);
});

test("without an area of its own, min_intensity applies to the token's zones", () => {
  const matches = (filter: unknown, zone: string) =>
    matchesFilters(restrictFiltersToZones(parse(filter), new Set([zone])), earthquake(7));
  assert.deepEqual([matches({}, 'city'), matches({}, 'island')], [true, false]);
  assert.deepEqual([matches({ min_intensity: 5 }, 'city'), matches({ min_intensity: 5 }, 'coast')], [false, true]);
});

test('a zone that is only warned is told apart from one that contains the earthquake', () => {
  const matches = [['coast', 'city'], ['city'], ['island']].map((zones) => matchAlertToZones(zones, earthquake(7)));
  assert.deepEqual(matches, ['zone', 'warned', undefined]);
});

test("without warned zones, the earthquake's own zones get its peak intensity", () => {
  const alert = { zones: ['coast'], shaking: shakingOfMagnitude({ lat: 0, lon: 0 }, 7) };
  assert.deepEqual(
    [matchAlertToZones(['coast'], alert, 6), matchAlertToZones(['coast'], alert, 10)],
    ['zone', undefined],
  );
});

test('a meaningless min_intensity is refused with the fix', () => {
  const problemOf = (filter: unknown) => alertFiltersSchema.safeParse([filter]).error?.issues[0]?.message ?? '';
  for (const value of [2, 11, 'IV', null]) assert.match(problemOf({ min_intensity: value }), /from 3 \(weak\) to 10/);
  assert.match(problemOf({ min_intensity: 4, kinds: ['threshold'] }), /add quorum to kinds/);
});

test('filters that differ in min_intensity share no subscription', () => {
  assert.equal(new Set([{}, { min_intensity: 3 }, { min_intensity: 4 }].map(parse).map(canonicalFilterKey)).size, 3);
});
