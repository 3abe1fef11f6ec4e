import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  alertFiltersSchema,
  boundingBoxesOfFilter,
  canonicalFilterKey,
  decideFilterMatchChange,
  matchesFilters,
  restrictFiltersToZones,
  type AlertFilters,
  type FilterableAlert,
} from '../../../../core/alerts/alert-filter.ts';
import { distanceM } from '../../../../core/geo/position.ts';
import { alerts, filterSets, limitedSets, ownZones } from '../../../support/alert-filters.ts';

const parse = (...filters: unknown[]): AlertFilters => alertFiltersSchema.parse(filters);

const quake: FilterableAlert = {
  severity: 'Severe',
  status: 'Actual',
  rule_kind: 'quorum',
  position: { lat: 47.5, lon: 19 },
  zones: ['budapest', 'hungary'],
};

for (const [what, filter, expected] of [
  ['nothing in particular', {}, true],
  ['a severity below', { min_severity: 'Minor' }, true],
  ['the severity', { min_severity: 'Severe' }, true],
  ['a severity above', { min_severity: 'Extreme' }, false],
  ['any severity', { min_severity: 'Unknown' }, true],
  ['its zone and another', { zones: ['vienna', 'hungary'] }, true],
  ['other zones', { zones: ['vienna'] }, false],
  ['its kind', { kinds: ['threshold', 'quorum'] }, true],
  ['another kind', { kinds: ['threshold'] }, false],
  ['exercises', { status: ['Exercise'] }, false],
  ['exercises too', { status: ['Exercise', 'Actual'] }, true],
  ['a box around it', { bbox: [18, 47, 20, 48] }, true],
  ['a box of that place alone', { bbox: [19, 47.5, 19, 47.5] }, true],
  ['a box beside it', { bbox: [19.01, 47, 20, 48] }, false],
  ['a box that goes round the other way', { bbox: [20, 47, 18, 48] }, false],
  ['a box across the antimeridian, with it', { bbox: [10, 47, -10, 48] }, true],
  ['a circle that just reaches it', { near: { lat: 47, lon: 19, radius_m: 55_600 } }, true],
  ['a circle that does not', { near: { lat: 47, lon: 19, radius_m: 55_500 } }, false],
  ['its zone in a box beside it', { zones: ['hungary'], bbox: [0, 0, 1, 1] }, false],
] as const) {
  test(`a severe quake at 47.5, 19 is ${expected ? '' : 'not '}told to who asks for ${what}`, () => {
    assert.equal(matchesFilters(parse(filter), quake), expected);
  });
}

test('an exercise, and what happens at no place, is told only to who asks for it or for no place', () => {
  assert.equal(matchesFilters(parse({}), { ...quake, status: 'Exercise' }), false);
  assert.equal(matchesFilters(parse({ status: ['Test', 'Exercise'] }), { ...quake, status: 'Exercise' }), true);
  assert.equal(matchesFilters(parse({ bbox: [-180, -90, 180, 90] }), { ...quake, position: null }), false);
  assert.equal(matchesFilters(parse({}), { ...quake, position: null }), true);
});

test('an alert that changes comes into filters, stays in them or goes out; one that is over comes in nowhere', () => {
  const severe = parse({ min_severity: 'Severe' });
  const minor: FilterableAlert = { ...quake, severity: 'Minor' };
  assert.equal(decideFilterMatchChange(severe, undefined, quake, false), 'within');
  assert.equal(decideFilterMatchChange(severe, undefined, minor, false), undefined);
  assert.equal(decideFilterMatchChange(severe, minor, quake, false), 'enter');
  assert.equal(decideFilterMatchChange(severe, quake, quake, false), 'within');
  assert.equal(decideFilterMatchChange(severe, quake, minor, false), 'leave');
  assert.equal(decideFilterMatchChange(severe, minor, minor, false), undefined);
  assert.equal(decideFilterMatchChange(severe, minor, quake, true), undefined);
  assert.equal(decideFilterMatchChange(severe, quake, quake, true), 'within');
});

for (const [what, filters] of [
  ['none', []],
  ['a name that is none', [{ zone: ['budapest'] }]],
  ['a box and a circle', [{ bbox: [0, 0, 1, 1], near: { lat: 0, lon: 0, radius_m: 1 } }]],
  ['a box upside down', [{ bbox: [0, 1, 1, 0] }]],
  ['latitudes that are none', [{ bbox: [0, -91, 1, 0] }]],
  ['no zone', [{ zones: [] }]],
  ['51 zones', [{ zones: Array.from({ length: 51 }, (_, index) => `z${index}`) }]],
  ['21 filters', Array.from({ length: 21 }, () => ({}))],
  ['no name of a zone', [{ zones: [''] }]],
  ['a name of a zone of 65 characters', [{ zones: ['z'.repeat(65)] }]],
  ['no kind', [{ kinds: [] }]],
  ['no status', [{ status: [] }]],
  ['four statuses', [{ status: ['Actual', 'Test', 'Exercise', 'Actual'] }]],
  ['a longitude of 180.1', [{ bbox: [0, 0, 180.1, 0] }]],
  ['a longitude of -180.1', [{ bbox: [-180.1, 0, 0, 0] }]],
  ['a latitude of 90.1', [{ bbox: [0, 0, 0, 90.1] }]],
  ['a circle larger than the earth', [{ near: { lat: 0, lon: 0, radius_m: 20_100_001 } }]],
  ['a circle with a name that is none', [{ near: { lat: 0, lon: 0, radius_m: 1, unit: 'km' } }]],
  ['a radius of nothing', [{ near: { lat: 0, lon: 0, radius_m: 0 } }]],
  ['a severity that is none', [{ min_severity: 'Worst' }]],
] as const) {
  test(`filters with ${what} are refused`, () => {
    assert.equal(alertFiltersSchema.safeParse(filters).success, false);
  });
}

for (const [what, filters] of [
  ['20 filters', Array.from({ length: 20 }, () => ({}))],
  ['50 zones with names of 64 characters', [{ zones: Array.from({ length: 50 }, () => 'z'.repeat(64)) }]],
  ['the whole world', [{ bbox: [-180, -90, 180, 90] }]],
  ['a circle around it', [{ near: { lat: -90, lon: -180, radius_m: 20_100_000 } }]],
  ['every kind', [{ kinds: ['threshold', 'rate', 'deviation', 'absence', 'geofence', 'formula', 'quorum'] }]],
  ['every status', [{ status: ['Actual', 'Exercise', 'Test'] }]],
] as const) {
  test(`filters with ${what} are taken`, () => {
    assert.equal(alertFiltersSchema.safeParse(filters).success, true);
  });
}

test('a filter says why a box is none', () => {
  const problemOf = (filter: unknown) => alertFiltersSchema.safeParse([filter]).error?.issues[0]?.message;
  assert.match(problemOf({ bbox: [0, 1, 1, 0] }) ?? '', /south/);
  assert.match(problemOf({ bbox: [0, 0, 1, 1], near: { lat: 0, lon: 0, radius_m: 1 } }) ?? '', /not both/);
});

test('one filter that wants it is enough', () => {
  assert.equal(matchesFilters(parse({ kinds: ['absence'] }, { zones: ['hungary'] }), quake), true);
  assert.equal(matchesFilters(parse({ kinds: ['absence'] }, { zones: ['vienna'] }), quake), false);
});

for (const [bbox, lon, lat, expected] of [
  [[10, 20, 30, 40], 10, 20, true],
  [[10, 20, 30, 40], 30, 40, true],
  [[10, 20, 30, 40], 9.9, 30, false],
  [[10, 20, 30, 40], 30.1, 30, false],
  [[10, 20, 30, 40], 20, 19.9, false],
  [[10, 20, 30, 40], 20, 40.1, false],
  [[170, 20, -170, 40], 170, 30, true],
  [[170, 20, -170, 40], -170, 30, true],
  [[170, 20, -170, 40], 169.9, 30, false],
  [[170, 20, -170, 40], -169.9, 30, false],
] as const) {
  test(`${lon}, ${lat} is ${expected ? '' : 'not '}in the box ${bbox.join(', ')}`, () => {
    assert.equal(matchesFilters(parse({ bbox }), { ...quake, position: { lat, lon } }), expected);
  });
}

test('a circle reaches as far as its radius, and that far', () => {
  const position = { lat: 0, lon: 1 };
  const radius = distanceM({ lat: 0, lon: 0 }, position);
  const isWanted = (radiusM: number) =>
    matchesFilters(parse({ near: { lat: 0, lon: 0, radius_m: radiusM } }), { ...quake, position });
  assert.equal(isWanted(radius), true);
  assert.equal(isWanted(radius - 0.001), false);
});

test('filters that differ in one member are not the same; what asks for everything asks for nothing', () => {
  const near = { lat: 1, lon: 2, radius_m: 3 };
  const different = [
    {},
    { zones: ['a'] },
    { zones: ['a', 'b'] },
    { bbox: [0, 0, 1, 1] },
    { bbox: [0, 0, 1, 2] },
    { near },
    { near: { ...near, lat: 2 } },
    { near: { ...near, lon: 3 } },
    { near: { ...near, radius_m: 4 } },
    { min_severity: 'Severe' },
    { min_severity: 'Minor' },
    { kinds: ['rate'] },
    { kinds: ['rate', 'quorum'] },
    { status: ['Test'] },
    { status: ['Test', 'Actual'] },
  ];
  assert.equal(new Set(different.map((filter) => canonicalFilterKey(parse(filter)))).size, different.length);
  const everything = { kinds: ['threshold', 'rate', 'deviation', 'absence', 'geofence', 'formula', 'quorum'] };
  for (const filter of [everything, { min_severity: 'Unknown' }, { status: ['Actual', 'Actual'] }]) {
    assert.equal(canonicalFilterKey(parse(filter)), canonicalFilterKey(parse({})));
  }
  assert.equal(canonicalFilterKey(parse({ zones: ['a'] }, {}, {})), canonicalFilterKey(parse({}, { zones: ['a'] })));
});

function boxesNear(lat: number, lon: number, degrees: number) {
  const [filter] = parse({ near: { lat, lon, radius_m: degrees * 111_194 } });
  assert.ok(filter !== undefined);
  const round = (value: number) => Math.round(value * 1000) / 1000;
  return boundingBoxesOfFilter(filter)?.map(({ west, south, east, north }) => [west, south, east, north].map(round));
}

test('a circle has the smallest box around it; two of them at the antimeridian, and every meridian around a pole', () => {
  assert.deepEqual(boxesNear(0, 10, 2), [[8, -2, 12, 2]]);
  // asin(sin 2° / cos 60°)
  assert.deepEqual(boxesNear(60, 10, 2), [[5.998, 58, 14.002, 62]]);
  assert.deepEqual(boxesNear(0, 179, 2), [
    [177, -2, 180, 2],
    [-180, -2, -179, 2],
  ]);
  assert.deepEqual(boxesNear(89, 10, 2), [[-180, 87, 180, 90]]);
  assert.deepEqual(boxesNear(-89, 10, 2), [[-180, -90, 180, -87]]);
  assert.deepEqual(boxesNear(0, 10, 100), [[-180, -90, 180, 90]]);
});

test('a box is its own, in two parts where it goes across the antimeridian, and no filter of places has none', () => {
  const boxes = (filter: unknown) => parse(filter).map(boundingBoxesOfFilter)[0];
  assert.deepEqual(boxes({ bbox: [1, 2, 3, 4] }), [{ west: 1, south: 2, east: 3, north: 4 }]);
  assert.deepEqual(boxes({ bbox: [1, 2, 1, 2] }), [{ west: 1, south: 2, east: 1, north: 2 }]);
  assert.deepEqual(boxes({ bbox: [3, 2, 1, 4] }), [
    { west: 3, south: 2, east: 180, north: 4 },
    { west: -180, south: 2, east: 1, north: 4 },
  ]);
  assert.equal(boxes({ zones: ['a'] }), undefined);
});

test('filters that are said in another order are the same, and let the same through', async () => {
  const set = parse({ zones: ['b', 'a', 'a'], kinds: ['rate', 'quorum'] }, { min_severity: 'Unknown' });
  const same = parse(
    { min_severity: 'Unknown', status: ['Actual'] },
    {},
    { zones: ['a', 'b'], kinds: ['quorum', 'rate'] },
  );
  assert.equal(canonicalFilterKey(set), canonicalFilterKey(same));
  await fc.assert(
    fc.property(limitedSets, limitedSets, alerts, (one, other, alert) => {
      if (canonicalFilterKey(one) === canonicalFilterKey(other)) {
        assert.equal(matchesFilters(one, alert), matchesFilters(other, alert));
      }
      assert.equal(canonicalFilterKey([...one].reverse()), canonicalFilterKey(one));
    }),
    { numRuns: 1000 },
  );
});

test('whoever may hear of some zones hears what filters let through and what lies in one of them, and nothing else', async () => {
  await fc.assert(
    fc.property(filterSets, ownZones, alerts, (filters, zones, alert) => {
      const mayHear = zones === undefined || alert.zones.some((zone) => zones.has(zone));
      assert.equal(
        matchesFilters(restrictFiltersToZones(filters, zones), alert),
        mayHear && matchesFilters(filters, alert),
      );
    }),
    { numRuns: 1000 },
  );
});

test('an alert in two zones is heard by whoever may hear of one and asks for the other', () => {
  const asked = parse({ zones: ['hungary'] });
  assert.equal(matchesFilters(restrictFiltersToZones(asked, new Set(['budapest'])), quake), true);
  assert.equal(matchesFilters(restrictFiltersToZones(asked, new Set(['hungary', 'vienna'])), quake), true);
  assert.equal(matchesFilters(restrictFiltersToZones(asked, new Set(['vienna'])), quake), false);
  assert.deepEqual(restrictFiltersToZones(asked, new Set()), [], 'who may hear of no zone asks for nothing');
  assert.equal(matchesFilters(restrictFiltersToZones(parse({}), new Set(['vienna'])), { ...quake, zones: [] }), false);
});

test('an alert that goes where one may hear nothing of it vanishes; one that only fits no longer leaves', () => {
  const filters = restrictFiltersToZones(parse({ min_severity: 'Severe' }), new Set(['budapest']));
  const elsewhere = { ...quake, zones: ['vienna'] };
  assert.equal(decideFilterMatchChange(filters, quake, elsewhere, false), 'vanish');
  assert.equal(decideFilterMatchChange(filters, quake, elsewhere, true), 'vanish');
  assert.equal(decideFilterMatchChange(filters, quake, { ...quake, severity: 'Minor' }, false), 'leave');
  assert.equal(decideFilterMatchChange(filters, elsewhere, quake, false), 'enter');
  assert.equal(decideFilterMatchChange(filters, elsewhere, elsewhere, false), undefined);
});

test('zones of whoever asks make other filters, and nobody can ask for them', () => {
  const texts = [undefined, ['a'], ['a', 'b'], []].map((zones) =>
    canonicalFilterKey(restrictFiltersToZones(parse({}), zones && new Set(zones))),
  );
  assert.equal(new Set(texts).size, texts.length);
  assert.equal(canonicalFilterKey(restrictFiltersToZones(parse({}), new Set(['b', 'a']))), texts[2]);
  assert.notEqual(canonicalFilterKey(parse({ zones: ['a'] })), texts[1]);
  for (const name of ['ownZones', 'own_zones']) {
    assert.equal(alertFiltersSchema.safeParse([{ [name]: ['a'] }]).success, false);
  }
});

test('the boxes of a filter have every place that it lets through', async () => {
  await fc.assert(
    fc.property(filterSets, alerts, (filters, alert) => {
      for (const filter of filters) {
        const boxes = boundingBoxesOfFilter(filter);
        const { position } = alert;
        if (boxes === undefined || position === null || !matchesFilters([filter], alert)) continue;
        const isIn = boxes.some(
          ({ west, south, east, north }) =>
            position.lon >= west && position.lon <= east && position.lat >= south && position.lat <= north,
        );
        assert.ok(isIn, JSON.stringify({ filter, position, boxes }));
      }
    }),
    { numRuns: 4000 },
  );
});

test('the box of a circle has the places on its very edge', () => {
  const centre = { lat: 0, lon: 0 };
  const [filter] = parse({ near: { ...centre, radius_m: distanceM(centre, { lat: 1, lon: 0 }) } });
  assert.ok(filter !== undefined);
  const [box] = boundingBoxesOfFilter(filter) ?? [];
  assert.ok(box !== undefined && box.north >= 1 && box.east >= 1);
});

test("a filter that lists every kind of release 0.5.0 gets no formula's alert, and shares no subscription that does", () => {
  const earlier = parse({ kinds: ['threshold', 'rate', 'deviation', 'absence', 'geofence', 'quorum'] });
  const matches = (filters: AlertFilters) => matchesFilters(filters, { ...quake, rule_kind: 'formula' });
  assert.deepEqual([earlier, parse({ kinds: ['formula'] }), parse({})].map(matches), [false, true, true]);
  assert.notEqual(canonicalFilterKey(earlier), canonicalFilterKey(parse({})));
});
