import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import { distanceM, wrapLongitude } from '../../../../core/geo/position.ts';

const rounded = (value: number) => Math.round(value * 1000) / 1000 + 0;

test('a degree is 111,195 m on a meridian, and half of that on the parallel of 60 degrees', () => {
  assert.equal(Math.round(distanceM({ lat: 10, lon: 20 }, { lat: 11, lon: 20 })), 111_195);
  assert.equal(Math.round(distanceM({ lat: 60, lon: 20 }, { lat: 60, lon: 21 })), 55_597);
  assert.equal(Math.round(distanceM({ lat: 90, lon: 0 }, { lat: -90, lon: 77 })), 20_015_114);
});

test('longitudes go round from 180 to -180', () => {
  assert.deepEqual([0, 179, 180, 181, -180, -181, 540, -540, 725].map(wrapLongitude), [
    ...[0, 179, -180, -179, -180, 179],
    ...[-180, -180, 5],
  ]);
});

test('a plane has metres east and north of its origin, also across the antimeridian, and gives the position back', () => {
  const plane = new LocalPlaneProjection({ lat: 60, lon: 179.5 });
  for (const [position, x, y] of [
    [{ lat: 60, lon: 179.5 }, 0, 0],
    [{ lat: 61, lon: 179.5 }, 0, 111_195],
    [{ lat: 59, lon: -179.5 }, 55_597.5, -111_195],
    [{ lat: 60, lon: 178.5 }, -55_597.5, 0],
  ] as const) {
    const point = plane.toPoint(position);
    assert.deepEqual([rounded(point.x), rounded(point.y)], [x, y]);
    const back = plane.toPosition(point);
    assert.deepEqual([rounded(back.lat), rounded(back.lon)], [position.lat, position.lon]);
  }
  assert.equal(plane.toPosition({ x: 0, y: 1e9 }).lat, 90);
  assert.equal(plane.toPosition({ x: 0, y: -1e9 }).lat, -90);
});
