import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areaContainsPoint, zoneAreaSchema, type ZoneArea } from '../../../../core/geo/zone-area.ts';
import { parseZoneCollection } from '../../../../core/geo/zone-collection.ts';

const TRIANGLE = [
  [1, 1],
  [5, 3],
  [1, 3],
  [1, 1],
] as [number, number][];

test('a border that runs askew is part of the area; what is beside it in its box is not', () => {
  const area: ZoneArea = { type: 'MultiPolygon', coordinates: [[TRIANGLE]] };
  const places = [
    [2, 3, true],
    [2.1, 3, true],
    [1.9, 3, false],
    [1.5, 2, true],
    [1, 1, true],
    [3, 5, true],
    [3, 5.1, false],
    [0.9, 1, false],
  ] as const;
  for (const [lat, lon, expected] of places)
    assert.equal(areaContainsPoint(area, { lat, lon }), expected, `${lat}, ${lon}`);
});

test('an area is a MultiPolygon of positions with two numbers or more', () => {
  const area = { type: 'MultiPolygon', coordinates: [[[[1, 2, 3]]]] };
  assert.deepEqual(zoneAreaSchema.parse(area), area);
  for (const wrong of [
    { type: 'Polygon' },
    { coordinates: [[[[1]]]] },
    { coordinates: [[['x']]] },
    { coordinates: 1 },
  ]) {
    assert.equal(zoneAreaSchema.safeParse({ ...area, ...wrong }).success, false, JSON.stringify(wrong));
  }
});

const WORLD = [
  [-180, -90],
  [180, -90],
  [180, 90],
  [-180, -90],
];

function drawn(changes: object): unknown {
  const geometry = { type: 'Polygon', coordinates: [WORLD] };
  return { type: 'Feature', id: 'a', properties: {}, geometry, ...changes };
}

/** Undefined for a zone that is taken. */
function problemOf(changes: object): string | undefined {
  const parsed = parseZoneCollection(drawn(changes));
  return parsed.ok ? undefined : parsed.error.join('\n');
}

test('zones reach to the ends of the earth, and their names to their longest', () => {
  assert.equal(problemOf({}), undefined);
  assert.equal(problemOf({ id: 'a'.repeat(64) }), undefined);
  assert.equal(problemOf({ properties: { name: 'N'.repeat(200) } }), undefined);
  assert.match(problemOf({ properties: { name: 'N'.repeat(201) } }) ?? '', /at most 200/);
});

test('what is wrong in one of several polygons is named with its polygon, its ring and its position', () => {
  const problemWith = (ring: unknown) =>
    problemOf({ geometry: { type: 'MultiPolygon', coordinates: [[WORLD], [WORLD, ring]] } }) ?? '';
  const beyond = (position: unknown) => problemWith([WORLD[0], position, WORLD[2], WORLD[0]]);
  assert.equal(problemWith(7), 'feature 1 ("a"): polygon 2, ring 2: not a list of positions');
  assert.match(beyond([0]), /polygon 2, ring 2, position 2: not \[longitude, latitude\]/);
  assert.match(beyond(['0', 0]), /position 2: not \[longitude, latitude\]/);
  assert.match(beyond([Infinity, 0]), /position 2: not \[longitude, latitude\]/);
  assert.match(beyond([90, 91]), /latitude 91 is not from -90 to 90; longitude comes first/);
  assert.match(beyond([91, 90.5]), /latitude 90.5 is not from -90 to 90$/);
  assert.match(beyond([-180.5, 0]), /longitude -180.5 is not from -180 to 180/);
  assert.match(problemWith([WORLD[0], WORLD[1], WORLD[2], [-180, 0]]), /ring 2 is open/);
  assert.match(problemWith([WORLD[0], WORLD[1], WORLD[2], [0, -90]]), /ring 2 is open/);
  assert.match(
    problemOf({ geometry: { type: 'MultiPolygon', coordinates: [[WORLD], []] } }) ?? '',
    /polygon 2, no rings/,
  );
  assert.match(problemOf({ geometry: { type: 'MultiPolygon', coordinates: 7 } }) ?? '', /no coordinates/);
  assert.match(problemOf({ geometry: { type: 'Polygon' } }) ?? '', /no rings/);
});

test('collections of areas and areas around a pole are told what is wrong with them', () => {
  const area = { type: 'Polygon', coordinates: [WORLD] };
  const collection = (geometries: unknown) => problemOf({ geometry: { type: 'GeometryCollection', geometries } });
  assert.equal(collection([area]), undefined);
  for (const none of [[], undefined])
    assert.equal(collection(none), 'feature 1 ("a"): its GeometryCollection is empty');
  assert.equal(
    collection([area, { type: 'Point' }]),
    'feature 1 ("a"): geometry 2, its geometry is Point: draw a Polygon or a MultiPolygon',
  );
  const ring = [-170, -60, 60, 170, -170].map((lon) => [lon, 80]);
  assert.match(
    problemOf({ geometry: { type: 'Polygon', coordinates: [ring] } }) ?? '',
    /its border goes around a pole: /,
  );
});
