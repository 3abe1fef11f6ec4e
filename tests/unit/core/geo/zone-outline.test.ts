import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { distanceToBoxM, type BoundingBox } from '../../../../core/geo/box.ts';
import type { ZoneArea } from '../../../../core/geo/zone-area.ts';
import { ZoneOutline } from '../../../../core/geo/zone-outline.ts';

type Polygons = ZoneArea['coordinates'];

const ring = (west: number, south: number, east: number, north: number): Polygons[number][number] => [
  [west, south],
  [east, south],
  [east, north],
  [west, north],
  [west, south],
];
const outlineOf = (...coordinates: Polygons) => new ZoneOutline({ type: 'MultiPolygon', coordinates });
const kmTo = (outline: ZoneOutline, lat: number, lon: number) => Math.round(outline.distanceM({ lat, lon }) / 1000);

test('the distance is 0 inside a zone, and from a hole it is that to the edge of the hole', () => {
  const outline = outlineOf([ring(-5, -5, 5, 5), ring(-1, -2, 1, 2)]);
  assert.deepEqual([kmTo(outline, 3, 3), kmTo(outline, 0, 0), kmTo(outline, 0, 7)], [0, 111, 222]);
});

test('the nearest part counts, also across the antimeridian', () => {
  const outline = outlineOf([ring(170, -1, 175, 1)], [ring(-180, -1, -179, 1)]);
  assert.deepEqual([kmTo(outline, 0, 179), kmTo(outline, 0, -179.5), kmTo(outline, 0, 176)], [111, 0, 111]);
});

test('a zone around a pole, and one smaller than the tolerance, keep their place', () => {
  assert.deepEqual(
    [85, 79].map((lat) => kmTo(outlineOf([ring(-180, 80, 180, 90)]), lat, 33)),
    [0, 111],
  );
  assert.equal(kmTo(outlineOf([ring(1, 0, 1.0001, 0.0001)]), 0, 0), 111);
});

test('the distances to a rectangular zone and to its box, computed in different ways, agree', async () => {
  const tenths = (min: number, max: number) => fc.integer({ min: min * 10, max: max * 10 }).map((value) => value / 10);
  const boxes = fc
    .tuple(tenths(-180, 160), tenths(-85, 65), tenths(1, 20), tenths(1, 20))
    .map(([west, south, width, height]): BoundingBox => ({ west, south, east: west + width, north: south + height }));
  await fc.assert(
    fc.property(boxes, fc.record({ lat: tenths(-89, 89), lon: tenths(-180, 180) }), (box, from) => {
      const expectedM = distanceToBoxM(box, from);
      const actualM = outlineOf([ring(box.west, box.south, box.east, box.north)]).distanceM(from);
      assert.ok(Math.abs(actualM - expectedM) < 500 + expectedM / 1000, `${actualM} and ${expectedM}`);
    }),
    { numRuns: 300 },
  );
});
