import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { distanceM, type Position } from '../../../../core/geo/position.ts';
import { SpatialIndex } from '../../../../core/geo/spatial-index.ts';

const near = (around: Position, degrees: number) =>
  fc.record({
    lat: fc.double({ min: Math.max(-90, around.lat - degrees), max: Math.min(90, around.lat + degrees), noNaN: true }),
    lon: fc
      .double({ min: around.lon - degrees, max: around.lon + degrees, noNaN: true })
      .map((lon) => ((((lon + 180) % 360) + 360) % 360) - 180),
  });

for (const [name, around, degrees] of [
  ['in the middle', { lat: 17, lon: -100 }, 3],
  ['at the line of dates', { lat: 0, lon: 180 }, 2],
  ['near a pole', { lat: 88, lon: 40 }, 180],
  ['everywhere', { lat: 0, lon: 0 }, 180],
] as const) {
  test(`${name}, what is found is what lies within the radius, each once`, async () => {
    await fc.assert(
      fc.property(
        fc.array(near(around, degrees), { maxLength: 60 }),
        near(around, degrees),
        fc.double({ min: 0, max: 400_000, noNaN: true }),
        fc.double({ min: 1, max: 400_000, noNaN: true }),
        (places, centre, radiusM, cellM) => {
          const index = new SpatialIndex(
            places.map((place, number) => [place, number] as const),
            cellM,
          );
          const expected = places.flatMap((place, number) => (distanceM(centre, place) <= radiusM ? [number] : []));
          assert.deepEqual(
            [...index.within(centre, radiusM)].sort((a, b) => a - b),
            expected,
          );
        },
      ),
      { numRuns: 300 },
    );
  });
}

test('of many places around the world those that are near are found, and hardly any other is looked at', () => {
  let looks = 0;
  const places = Array.from({ length: 120 * 120 }, (_, index) => {
    const [lat, lon] = [-89.25 + 1.5 * Math.floor(index / 120), -178.5 + 3 * (index % 120)];
    const place = {
      lon,
      get lat(): number {
        looks += 1;
        return lat;
      },
    };
    return [place, { lat, lon }] as const;
  });
  const index = new SpatialIndex(places, 200_000);
  for (const centre of [
    { lat: 0, lon: 0 },
    { lat: 47, lon: 19 },
    { lat: -60, lon: 179.9 },
    { lat: 75, lon: -179.9 },
  ]) {
    for (const radiusM of [1000, 200_000, 700_000]) {
      looks = 0;
      const found = [...index.within(centre, radiusM)];
      assert.ok(looks < 2500, `${looks} looks`);
      const expected = places.filter(([, place]) => distanceM(centre, place) <= radiusM);
      assert.equal(found.length, expected.length, `${radiusM} m around ${centre.lat}, ${centre.lon}`);
    }
  }
  const besideThePole = { lat: 89.5, lon: 0 };
  const around = places.filter(([, place]) => distanceM(besideThePole, place) <= 200_000);
  assert.equal([...index.within(besideThePole, 200_000)].length, around.length);
});

test('a radius of several small cells finds everything, up to its very edge', () => {
  const places = Array.from({ length: 401 }, (_, at) => [{ lat: 0, lon: (at - 200) / 100 }, at] as const);
  const centre = { lat: 0, lon: 0 };
  const found = new SpatialIndex(places, 1000).within(centre, distanceM(centre, { lat: 0, lon: 0.04 }));
  assert.equal([...found].length, 9);
});
