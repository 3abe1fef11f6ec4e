import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unwrapPolygonLongitudes, type LonLat } from '../../../../core/geo/wrap-polygon.ts';

/** West, east; from the equator to 10° north. */
const box = (west: number, east: number): LonLat[] => [
  [west, 0],
  [east, 0],
  [east, 10],
  [west, 10],
  [west, 0],
];
const widthOf = (polygon: readonly (readonly LonLat[])[] | undefined): readonly (readonly number[])[] | undefined =>
  polygon?.map((ring) => [Math.min(...ring.map(([lon]) => lon)), Math.max(...ring.map(([lon]) => lon))]);

test('a polygon across 180° goes on past it, however its longitudes are counted, and its holes are in it', () => {
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(170, -170)])), [[170, 190]]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(170, 190)])), [[170, 190]]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(-190, -170)])), [[170, 190]]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(170, -170), box(-178, -175), box(172, 175)])), [
    [170, 190],
    [182, 185],
    [172, 175],
  ]);
});

test('one that does not go across it is where it is drawn', () => {
  assert.deepEqual(unwrapPolygonLongitudes([box(-10, 10)]), [box(-10, 10)]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(200, 210)])), [[-160, -150]]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(170, 180)])), [[170, 180]]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([box(-180, 180)])), [[-180, 180]], 'as wide as the world');
});

test('one around a pole goes along it, or is none', () => {
  const around: LonLat[] = [-180, -90, 0, 90, 180].map((lon) => [lon, 70]);
  assert.deepEqual(widthOf(unwrapPolygonLongitudes([[...around, [180, 90], [-180, 90], [-180, 70]]])), [[-180, 180]]);
  assert.equal(
    unwrapPolygonLongitudes([
      [
        [-170, 80],
        [-60, 80],
        [60, 80],
        [170, 80],
        [-170, 80],
      ],
    ]),
    undefined,
  );
});

test('an edge of exactly half a turn goes the way it is drawn', () => {
  assert.deepEqual(unwrapPolygonLongitudes([box(-90, 90)]), [box(-90, 90)]);
});

test('holes at both ends of the world stay where they are', () => {
  const polygon = [box(-180, 180), box(-170, -160), box(160, 170)];
  assert.deepEqual(unwrapPolygonLongitudes(polygon), polygon);
});

test('a hole around a pole is refused, not left out', () => {
  const hole = [-120, 0, 120, -120].map((lon): LonLat => [lon, 5]);
  assert.equal(unwrapPolygonLongitudes([box(-180, 180), hole]), undefined);
});
