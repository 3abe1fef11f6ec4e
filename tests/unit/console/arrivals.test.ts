import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boundingBox } from '../../../console/map/bounds.ts';
import { geodesicCircle } from '../../../console/map/ring.ts';
import { selectLandmarks } from '../../../console/components/landmarks.ts';
import { sWaveRadiusM, pointToPosition, type WavePropagation } from '../../../console/components/arrivals.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { travelTimeS } from '../../../core/seismology/arrival.ts';

const BEGAN = Date.parse('2018-02-16T23:39:39Z');
const point = (lat: number, lon: number) => ({ type: 'Point' as const, coordinates: [lon, lat] as [number, number] });
const WAVE: WavePropagation = {
  origin: point(16.218, -98.013),
  at: new Date(BEGAN).toISOString(),
  depth_m: 16_000,
  error_m: 14_000,
  fast_m_s: 6500,
  slow_m_s: 3700,
};
const PLACES = [
  { id: 'mexico-city', name: 'Mexico City', position: point(19.43, -99.13) },
  { id: 'oaxaca', name: 'Oaxaca', position: point(17.07, -96.72) },
  { id: 'budapest', name: 'Budapest', position: point(47.5, 19.04) },
];

const sWaveArrivalMs = (wave: WavePropagation, place: Position): number =>
  BEGAN + travelTimeS(distanceM(pointToPosition(wave.origin), place), wave.depth_m, wave.slow_m_s) * 1000;

test('the S wave reaches near places first', () => {
  const left = PLACES.slice(0, 2).map(({ position }) =>
    Math.round((sWaveArrivalMs(WAVE, pointToPosition(position)) - BEGAN - 42_000) / 1000),
  );
  assert.deepEqual(left, [60, 3]);
});

test('a part of a city is no place of its own on a map of a country', () => {
  const part = { id: 'iztapalapa', name: 'Iztapalapa', position: point(19.36, -99.06) };
  const [city, ...others] = PLACES;
  assert.ok(city !== undefined);
  assert.deepEqual(selectLandmarks([city, part, ...others]), PLACES);
  const named = { ...part, named: true };
  assert.deepEqual(selectLandmarks([named, ...PLACES]), [named, ...PLACES]);
  const shortened = { ...named, name: city.name.split(' ')[0]! };
  assert.deepEqual(selectLandmarks([shortened, city]), [shortened], 'a named place replaces its town');
});

test('the front is where the S wave is at that moment', () => {
  for (const place of PLACES.slice(0, 2).map(({ position }) => pointToPosition(position))) {
    assert.ok(
      Math.abs(sWaveRadiusM(WAVE, sWaveArrivalMs(WAVE, place)) - distanceM(pointToPosition(WAVE.origin), place)) < 10,
    );
  }
  // It comes from below.
  assert.equal(sWaveRadiusM(WAVE, BEGAN + 4000), 0);
});

test('a ring is as far away everywhere, also over the pole and the antimeridian', () => {
  for (const centre of [
    { lat: 16.2, lon: -98 },
    { lat: 89, lon: 10 },
    { lat: -17, lon: 179.9 },
  ]) {
    for (const [lon, lat] of geodesicCircle(centre, 300_000)) {
      assert.ok(Math.abs(distanceM(centre, { lat, lon }) - 300_000) < 1, `${lat} ${lon}`);
    }
  }
});

test('a box around places is the smallest one, also across the antimeridian', () => {
  const [west, south, east, north] = boundingBox([point(-17, 179), point(-18, -179)]) ?? assert.fail();
  assert.ok(west > 178 && west < 179 && east > 181 && east < 182, `${west} to ${east}`);
  assert.ok(south < -18 && north > -17);
  assert.equal(boundingBox([]), undefined);
});
