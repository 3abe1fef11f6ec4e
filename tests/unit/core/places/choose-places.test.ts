import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toApiNearbyPlace, findWarnedPlaces } from '../../../../control/alerting/places/alert-places.ts';
import type { ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { estimateShaking } from '../../../../core/seismology/estimate-shaking.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const place = (name: string, lat: number, lon: number) => ({ id: name, name, position: { lat, lon } });
const PINOTEPA = { lat: 16.22, lon: -98.01 };
const NORCIA = place('Norcia', 42.792, 13.093);

function earthquake(epicentre: { lat: number; lon: number }, magnitude: number) {
  return { origin: { ...epicentre, depth_m: 20_000, time_us: 0 }, shaking: shakingOfMagnitude(epicentre, magnitude) };
}
const names = (places: readonly { name: string }[]) => places.map(({ name }) => name);

test('the own place comes first, then warned named places by arrival, then towns', () => {
  const named = [place('Far school', 19.04, -98.2), NORCIA, place('Near school', 16.8, -98)];
  const chosen = findWarnedPlaces(earthquake(PINOTEPA, 7.2), { own: place('Home', 17.06, -96.72), named }, 6);
  assert.deepEqual(names(chosen).slice(0, 4), ['Home', 'Near school', 'Far school', 'Pinotepa Nacional']);
  assert.equal(chosen.length, 6);
  assert.equal(chosen.at(-1)?.name, 'Mexico City');
});

test('the districts of a named city are not listed beside it', () => {
  const chosen = findWarnedPlaces(earthquake(PINOTEPA, 7.2), { named: [place('CDMX', 19.43, -99.13)] }, 8);
  assert.deepEqual(
    names(chosen).filter((name) => /CDMX|Mexico City|Iztapalapa/.test(name)),
    ['CDMX'],
  );
});

test('a small earthquake mentions no distant city, and the own place even if it is not warned', () => {
  const chosen = findWarnedPlaces(earthquake(PINOTEPA, 4.6), { own: place('Home', 19.43, -99.13), named: [] }, 8);
  assert.deepEqual(names(chosen), ['Home', 'Pinotepa Nacional']);
  assert.ok((chosen[0]?.warnedIntensity ?? 9) < 3);
});

test('a place stays listed, with the lower intensity, when the estimate falls', () => {
  const before = earthquake(PINOTEPA, 7.2);
  const after = { ...before, shaking: shakingOfMagnitude(PINOTEPA, 5, before.shaking) };
  const [puebla] = findWarnedPlaces(after, { named: [place('Puebla', 19.04, -98.2)] }, 1);
  assert.equal(puebla?.kind, 'named');
  assert.ok(puebla.intensity < 3);
});

test('without an origin there is no arrival time, and without an estimate no place', () => {
  const [norcia] = findWarnedPlaces({ shaking: shakingOfSites([NORCIA.position], 5) }, { named: [NORCIA] }, 3);
  assert.deepEqual([norcia?.name, norcia?.intensity, norcia?.arrivalUs], ['Norcia', 5, undefined]);
  assert.deepEqual(findWarnedPlaces({ origin: earthquake(PINOTEPA, 7).origin }, { named: [NORCIA] }, 3), []);
});

test('the title prefers a named place and does not follow a revised epicentre', () => {
  const [first, revised] = [
    { lat: 42.76, lon: 12.95 },
    { lat: 42.83, lon: 13.4 },
  ];
  const estimate = (position: typeof first, magnitude: number, earlier?: ShakingEstimate) =>
    estimateShaking({ source: { position, magnitude }, measured: [], sWaveMS: 3700 }, earlier);
  // The larger estimate replaces the first one in `warned`.
  const before = estimate(first, 5);
  const after = estimate(revised, 7.5, before);
  assert.equal(toApiNearbyPlace({ shaking: before }, first, [])?.name, 'Spoleto');
  assert.equal(toApiNearbyPlace({ shaking: after }, revised, [])?.name, 'Spoleto');
  assert.equal(toApiNearbyPlace({ shaking: after }, revised, [NORCIA])?.name, 'Norcia');
  assert.equal(
    toApiNearbyPlace({ shaking: shakingOfMagnitude(PINOTEPA, 6) }, PINOTEPA, [NORCIA])?.name,
    'Pinotepa Nacional',
  );
});

test('a city is listed although a named place or a small town is near it', () => {
  const named = [place('Santa Fe', 37.189, -3.718)];
  const chosen = names(findWarnedPlaces(earthquake({ lat: 37.05, lon: -3.96 }, 6.4), { named }, 8));
  assert.equal(chosen.filter((name) => name === 'Granada').length, 1, chosen.join());
  assert.ok(names(findWarnedPlaces(earthquake({ lat: 37.17, lon: -4.1 }, 6.4), { named: [] }, 8)).includes('Granada'));
});
