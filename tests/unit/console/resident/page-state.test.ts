import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countSensors } from '../../../../console/resident/state/coverage.ts';
import { countAlerts, findRecentCancellation } from '../../../../console/resident/state/earthquakes.ts';
import {
  canWarn,
  decideReadiness,
  decideNetwork,
  type Observation,
} from '../../../../console/resident/state/network.ts';
import { findLanguage, parseLinkPlace, parsePreferences } from '../../../../console/resident/state/parse-choices.ts';
import type { PublicAlert, PublicStatusPage, SensorArea } from '../../../../contracts/api/public.ts';
import { residentSettingsSchema } from '../../../../contracts/residents/settings.ts';
import { pointAtBearing } from '../../../../core/geo/position.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const PAGE: PublicStatusPage = {
  alerts: [],
  history_complete: true,
  detection: 'available',
  online: 5,
  stations_online: 5,
  places: [],
  proved_at: null,
};

test('the page says that it works only with fresh data, working detection and a live connection', () => {
  const cases: [Partial<Observation>, Partial<PublicStatusPage>, string][] = [
    [{}, {}, 'working'],
    [{ isLive: undefined }, {}, 'working'],
    [{ isLive: false }, {}, 'delayed'],
    [{ page: undefined, visibleMs: 0 }, {}, 'loading'],
    [{ page: undefined }, {}, 'unavailable'],
    [{ ageMs: 31_000 }, {}, 'unavailable'],
    [{ ageMs: 11_000, isLive: undefined }, {}, 'unavailable'],
    [{ ageMs: 3_600_000, visibleMs: 0 }, {}, 'loading'],
    [{ failure: 'unavailable' }, {}, 'unavailable'],
    [{ failure: 'off' }, {}, 'off'],
    [{}, { site: residentSettingsSchema.parse({ mode: 'demo' }) }, 'demo'],
    [{}, { stations_online: 0 }, 'offline'],
    [{ visibleMs: 0 }, { stations_online: null, detection: 'unavailable' }, 'undetected'],
    [{}, { detection: 'unknown' }, 'unverified'],
    [{ isDetecting: true }, { detection: 'unavailable' }, 'unverified'],
    [{ visibleMs: 500 }, { detection: 'unknown' }, 'loading'],
  ];
  for (const [seen, page, expected] of cases) {
    const healthy = { page: { ...PAGE, ...page }, failure: undefined, ageMs: 2000, visibleMs: 60_000, isLive: true };
    assert.equal(decideNetwork({ ...healthy, ...seen }), expected, JSON.stringify([seen, page]));
  }
});

const TOWN = { lat: 0, lon: 0 };
const area = (km: number, state: SensorArea['state'], stations = 5): SensorArea => ({
  ...pointAtBearing(TOWN, 0, km * 1000),
  state,
  stations,
});

test('the status is about the sensors that could warn the place', () => {
  const cases: [SensorArea[], Partial<Observation>, string][] = [
    [[area(20, 'working'), area(400, 'offline')], {}, 'working'],
    [[area(20, 'offline'), area(400, 'working')], {}, 'offlineHere'],
    [[area(20, 'offline'), area(400, 'working')], { place: undefined }, 'working'],
    [[area(20, 'offline'), area(400, 'working')], { isDetecting: true }, 'unverified'],
    [[area(20, 'offline'), area(250, 'working')], {}, 'sparse'],
    [[area(20, 'sparse'), area(250, 'working')], {}, 'sparse'],
    [[area(20, 'offline', 0)], {}, 'offline'],
    [[area(20, 'offline', 0)], { place: undefined }, 'offline'],
    [[area(20, 'offline', 2)], {}, 'undetected'],
    [[area(320, 'working')], {}, 'distant'],
    [[area(320, 'offline'), area(420, 'working')], {}, 'distant'],
    [[area(320, 'offline'), area(900, 'working')], {}, 'offlineHere'],
    [[area(2000, 'working')], {}, 'uncovered'],
  ];
  for (const [areas, seen, expected] of cases) {
    const page = { ...PAGE, sensor_areas: areas };
    const healthy = { page, place: TOWN, failure: undefined, ageMs: 2000, visibleMs: 60_000, isLive: true };
    assert.equal(decideNetwork({ ...healthy, ...seen }), expected, JSON.stringify([areas, seen]));
  }
  assert.deepEqual([decideReadiness('offlineHere'), decideReadiness('sparse')], ['cannotWarn', 'mayNotWarn']);
});

test('a page without a place does not say that it works while a named place has lost its sensors', () => {
  const places = [
    { id: 'town', name: 'Town', named: true, position: { type: 'Point', coordinates: [TOWN.lon, TOWN.lat] } },
  ];
  const page = { ...PAGE, places, sensor_areas: [area(20, 'offline'), area(400, 'working')] } as typeof PAGE;
  assert.equal(decideNetwork({ page, failure: undefined, ageMs: 0, visibleMs: 60_000, isLive: undefined }), 'partial');
});

test('the page counts the sensors around the place, or all if the server lists no areas', () => {
  const page = { ...PAGE, stations_online: 27, sensor_areas: [area(20, 'working'), area(400, 'working', 22)] };
  assert.deepEqual([countSensors(page, TOWN), countSensors(page, undefined)], [5, 27]);
  assert.equal(countSensors({ ...page, sensor_areas: undefined }, TOWN), 27);
});

test('alarm mode and push say that they cannot warn while nothing is detected or nothing would arrive', () => {
  for (const network of ['offline', 'undetected', 'unavailable', 'uncovered'] as const)
    assert.deepEqual([decideReadiness(network), canWarn(network, false)], ['cannotWarn', false], network);
  assert.deepEqual((['unverified', 'distant', 'delayed', 'working'] as const).map(decideReadiness), [
    'mayNotWarn',
    'mayNotWarn',
    'on',
    'on',
  ]);
  assert.deepEqual([canWarn('unavailable', true), canWarn('offline', true)], [true, false]);
});

const EPICENTRE = { lat: 16.7, lon: -98.4 };
const at = (s: number): string => new Date(s * 1000).toISOString();
const quake = (id: string, magnitude: number, beganS: number, more: object = {}) =>
  ({
    id,
    status: 'Actual',
    state: 'active',
    began_at: at(beganS),
    raised_at: at(beganS + 12),
    ended_at: null,
    wave: { at: at(beganS), origin: { coordinates: [EPICENTRE.lon, EPICENTRE.lat] }, depth_m: 10_000 },
    shaking: shakingOfMagnitude(EPICENTRE, magnitude),
    ...more,
  }) as PublicAlert;

test('a cancellation is announced for 15 minutes, but never over a real earthquake', () => {
  const alert = (state: PublicAlert['state'], fromS: number, toS?: number) =>
    quake(state, 5, fromS, { state, ended_at: toS === undefined ? null : at(toS) });
  const cancelled = alert('cancelled', 100, 130);
  assert.equal(findRecentCancellation([cancelled, alert('cleared', 0, 60)], 140_000), cancelled);
  assert.equal(findRecentCancellation([cancelled], 131_000 + 900_000), undefined);
  assert.equal(findRecentCancellation([{ ...cancelled, end_cause: 'unwatched' }], 140_000), undefined);
  for (const real of [alert('active', 90), alert('cleared', 60, 120), alert('cleared', 135, 200)])
    assert.equal(findRecentCancellation([cancelled, real], 210_000), undefined);
});

test('an alert counts for a subscription if it expected the intensity within the radius', () => {
  const acapulco = { lat: 16.86, lon: -99.88 };
  // Intensity IV within 30 km of sites that are 51 and 72 km away.
  const around = (lon: number, more = {}) =>
    quake('', 5, 0, { shaking: shakingOfSites([{ lat: 16.9, lon }], 4), ...more });
  const alerts = [
    around(-99.4),
    around(-99.2),
    around(-99.8, { state: 'cancelled' }),
    around(0, { shaking: undefined }),
  ];
  assert.deepEqual(
    [0, 30, 60].map((km) => countAlerts(alerts, acapulco, 3, km)),
    [0, 1, 2],
  );
  assert.deepEqual(
    [4, 5].map((intensity) => countAlerts([around(-99.8)], acapulco, intensity, 0)),
    [1, 0],
  );
});

test('a link gives a place only with a whole, valid position, and the first known language wins', () => {
  const parse = (query: string) => parseLinkPlace(new URLSearchParams(query));
  assert.deepEqual(parse('lat=0&lon=-78.5&place=Quito'), { name: 'Quito', lat: 0, lon: -78.5 });
  for (const query of ['place=Quito', 'lat=&lon=', 'lat=1', 'lat=91&lon=0', 'lat=1,5&lon=2'])
    assert.equal(parse(query), undefined, query);
  assert.deepEqual([findLanguage([null, 'fr', 'es-MX', 'en']), findLanguage(['de'])], ['es', undefined]);
});

test('the page does not say that it works for a place far from every listed town', () => {
  const oaxaca = { id: 'oaxaca', name: 'Oaxaca', position: { type: 'Point', coordinates: [-96.7, 17.1] } };
  const networkAt = (lon: number, places = [oaxaca]) =>
    decideNetwork({
      page: { ...PAGE, places } as PublicStatusPage,
      place: { lat: 16.75, lon },
      failure: undefined,
      ageMs: 0,
      visibleMs: 60_000,
      isLive: true,
    });
  assert.deepEqual(
    [networkAt(-96.7), networkAt(-92), networkAt(96.7), networkAt(96.7, [])],
    ['working', 'distant', 'uncovered', 'working'],
  );
});

test('damaged preferences fall back to every warning', () => {
  assert.deepEqual(parsePreferences({ minIntensity: 5, drills: false }), { minIntensity: 5, drills: false });
  for (const stored of [null, 'x', { minIntensity: 99, drills: 0 }])
    assert.deepEqual(parsePreferences(stored), { minIntensity: 3, drills: true });
});
