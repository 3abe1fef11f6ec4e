import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  countAlerts,
  findHeadline,
  findRecentCancellation,
  isFarFromNetwork,
  selectWarning,
  toEarthquake,
} from '../../../../console/resident/state/earthquakes.ts';
import { decideAlarmText, decideNetwork, type Observation } from '../../../../console/resident/state/network.ts';
import { findLanguage, parseLinkPlace } from '../../../../console/resident/state/parse-choices.ts';
import type { PublicAlert, PublicStatusPage } from '../../../../contracts/api/public.ts';
import { residentSettingsSchema } from '../../../../contracts/residents/settings.ts';
import { shakingOfMagnitude, shakingOfSites } from '../../../support/shaking.ts';

const PAGE: PublicStatusPage = {
  ...{ alerts: [], history_complete: true, detection: 'available' },
  ...{ online: 5, stations_online: 5, places: [], proved_at: null },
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
    [{ visibleMs: 500 }, { detection: 'unknown' }, 'loading'],
  ];
  for (const [seen, page, expected] of cases) {
    const healthy = { page: { ...PAGE, ...page }, failure: undefined, ageMs: 2000, visibleMs: 60_000, isLive: true };
    assert.equal(decideNetwork({ ...healthy, ...seen }), expected, JSON.stringify([seen, page]));
  }
});

test('alarm mode says that it cannot warn while nothing is detected or no warning would sound', () => {
  for (const network of ['offline', 'undetected', 'unavailable', 'delayed'] as const)
    assert.equal(decideAlarmText(network), 'cannotWarn', network);
  assert.deepEqual([decideAlarmText('unverified'), decideAlarmText('working')], ['mayNotWarn', 'on']);
});

const EPICENTRE = { lat: 16.7, lon: -98.4 };
const OMETEPEC = { name: 'Ometepec', lat: 16.69, lon: -98.41 };
const PUEBLA = { name: 'Puebla', lat: 19.04, lon: -98.2 };
const at = (s: number): string => new Date(s * 1000).toISOString();
const quake = (id: string, magnitude: number, beganS: number, more: object = {}) =>
  ({
    ...{ id, status: 'Actual', state: 'active', began_at: at(beganS), raised_at: at(beganS + 12), ended_at: null },
    wave: { at: at(beganS), origin: { coordinates: [EPICENTRE.lon, EPICENTRE.lat] }, depth_m: 10_000 },
    ...{ shaking: shakingOfMagnitude(EPICENTRE, magnitude), ...more },
  }) as PublicAlert;
const headlineOf = (alerts: readonly PublicAlert[], nowS: number, place = OMETEPEC) =>
  findHeadline(
    alerts.map((alert) => toEarthquake(alert, place)),
    nowS * 1000,
  )?.id;

test('an earthquake is the headline for six hours, a drill briefly, and a false alarm never', () => {
  const main = quake('main', 7, 0, { state: 'cleared' });
  const drill = quake('drill', 7, 1000, { status: 'Exercise', drill: true });
  assert.deepEqual([headlineOf([main], 21_000), headlineOf([main], 22_000)], ['main', undefined]);
  assert.deepEqual([headlineOf([drill], 1800), headlineOf([drill], 2000)], ['drill', undefined]);
  assert.deepEqual([headlineOf([drill, main], 1010), headlineOf([drill, main], 1800)], ['drill', 'main']);
  assert.equal(headlineOf([quake('false', 7, 0, { state: 'cancelled' })], 20), undefined);
});

test('an aftershock leads for a while where it is felt, unless the main shock is still shaking', () => {
  const withAftershockAt = (s: number) => [quake('aftershock', 4.5, s), quake('main', 7, 0)];
  assert.equal(headlineOf(withAftershockAt(20), 22), 'main');
  assert.equal(headlineOf(withAftershockAt(300), 302), 'aftershock');
  assert.equal(headlineOf(withAftershockAt(300), 600), 'aftershock');
  assert.equal(headlineOf(withAftershockAt(300), 1300), 'main');
  assert.equal(headlineOf(withAftershockAt(300), 302, PUEBLA), 'main');
});

test('polled data warns where the stream does not, and ends a warning that was cancelled during an outage', () => {
  const real = toEarthquake(quake('real', 7, 0), PUEBLA);
  const shown = (streamed: typeof real | undefined, isLive: boolean, polled: typeof real) =>
    selectWarning(streamed, isLive, [polled], 20_000)?.id;
  assert.equal(shown(undefined, false, real), 'real');
  assert.equal(shown({ ...real, id: 'test', purpose: 'test' }, false, real), 'real');
  assert.equal(shown(real, false, { ...real, isCancelled: true }), undefined);
  assert.equal(shown(undefined, false, toEarthquake(quake('far', 4.5, 0), PUEBLA)), undefined);
});

test('while the stream is down, its last warning hides neither stronger shaking nor a new earthquake', () => {
  const polled = toEarthquake(quake('a', 7, 0), OMETEPEC);
  const isReplaced = (streamed: object, isLive = false) =>
    selectWarning({ ...polled, ...streamed }, isLive, [polled], 5000) === polled;
  assert.deepEqual([isReplaced({ intensity: 3 }), isReplaced({ id: 'b', isCancelled: true })], [true, true]);
  assert.deepEqual(
    [
      isReplaced({ intensity: 3 }, true),
      isReplaced({ intensity: 10 }),
      isReplaced({ intensity: 3, isCancelled: true }),
    ],
    [false, false, false],
  );
});

test("intensity and warning time are those of the resident's place, and unknown without one", () => {
  const [near, far, nowhere] = [OMETEPEC, PUEBLA, undefined].map((place) => toEarthquake(quake('a', 7, 0), place));
  assert.deepEqual(
    [near, far].map((each) => Math.round((each?.leadMs ?? NaN) / 1000)),
    [-9, 59],
  );
  assert.equal(far?.intensity, 3);
  assert.deepEqual([nowhere?.intensity, nowhere?.arrivalMs], [undefined, undefined]);
});

test('a cancellation is announced for 15 minutes, but never over a real earthquake', () => {
  const alert = (state: PublicAlert['state'], fromS: number, toS?: number) =>
    quake(state, 5, fromS, { state, ended_at: toS === undefined ? null : at(toS) });
  const cancelled = alert('cancelled', 100, 130);
  assert.equal(findRecentCancellation([cancelled, alert('cleared', 0, 60)], 140_000), cancelled);
  assert.equal(findRecentCancellation([cancelled], 131_000 + 900_000), undefined);
  for (const real of [alert('active', 90), alert('cleared', 60, 120), alert('cleared', 135, 200)])
    assert.equal(findRecentCancellation([cancelled, real], 210_000), undefined);
});

test('a drill is cancelled only where it was cut short, and a false alarm everywhere', () => {
  const isCancelled = (endedS: number, place: typeof PUEBLA, more: object = { status: 'Exercise', drill: true }) =>
    toEarthquake(quake('a', 7, 0, { state: 'cancelled', ended_at: at(endedS), ...more }), place).isCancelled;
  assert.deepEqual([isCancelled(10, OMETEPEC), isCancelled(110, OMETEPEC)], [true, false]);
  assert.equal(isCancelled(110, PUEBLA), true);
  assert.equal(isCancelled(110, OMETEPEC, {}), true);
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

test('a place far from every listed town is out of the network’s reach', () => {
  const places: PublicStatusPage['places'] = [
    { id: 'oaxaca', name: 'Oaxaca', position: { type: 'Point', coordinates: [-96.7, 17.1] } },
  ];
  assert.equal(isFarFromNetwork({ lat: 16.75, lon: 96.7 }, places), true);
  assert.equal(isFarFromNetwork({ lat: 16.75, lon: -96.7 }, places), false);
  assert.equal(isFarFromNetwork({ lat: 16.75, lon: 96.7 }, []), false);
});
