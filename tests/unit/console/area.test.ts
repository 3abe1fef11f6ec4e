import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  toSubscriptionArea,
  countAlertsForArea,
  sortPlacesForMenu,
  warnedPlacesForSubscriber,
} from '../../../console/pages/public/area.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { shakingOfSites } from '../../support/shaking.ts';

const point = (lat: number, lon: number) => ({ type: 'Point' as const, coordinates: [lon, lat] as [number, number] });
const TOWNS = [
  { id: 'acapulco', name: 'Acapulco', position: point(16.86, -99.88) },
  { id: 'ometepec', name: 'Ometepec', position: point(16.69, -98.41) },
];
const away = (km: number, town: string): string => `${km} km from ${town}`;

test('an area is named by the town in which its middle is, or by the nearest one', () => {
  const nameOf = (choice: Parameters<typeof toSubscriptionArea>[0]): string | undefined =>
    toSubscriptionArea(choice, TOWNS, away)?.name;
  assert.equal(nameOf({ radiusKm: 100 }), 'Acapulco');
  assert.equal(nameOf({ radiusKm: 100, townId: 'ometepec' }), 'Ometepec');
  assert.equal(nameOf({ radiusKm: 100, townId: 'acapulco', spot: { lat: 16.7, lon: -98.4 } }), 'Ometepec');
  const between = toSubscriptionArea({ radiusKm: 30, spot: { lat: 16.69, lon: -98.9 } }, TOWNS, away);
  assert.deepEqual([between?.name, between?.townId], ['52 km from Ometepec', undefined]);
  assert.equal(toSubscriptionArea({ radiusKm: 100 }, [], away), undefined);
});

/** Intensity IV within 30 km of a site at this longitude, at the latitude of Acapulco. */
const quake = (lon: number): PublicAlert => ({
  ...{
    id: '',
    state: 'cleared',
    severity: 'Severe',
    headline: 'Earthquake',
    reason: null,
    agreement: null,
    near: null,
  },
  ...{ began_at: '2018-02-16T23:39:39Z', ended_at: null, strong_within_km: 0, version: 1, status: 'Actual' },
  ...{ wave: null, shaking: shakingOfSites([{ lat: 16.9, lon }], 4) },
});

test('an alert counts for an area if it warned any part of it, or its centre with the chosen intensity', () => {
  const area = toSubscriptionArea({ radiusKm: 30 }, TOWNS, away) ?? assert.fail();
  // 51 and 72 km from the middle.
  const [near, far] = [quake(-99.4), quake(-99.2)];
  assert.equal(countAlertsForArea([near, far], area), 1);
  assert.equal(countAlertsForArea([near, far], { ...area, radiusKm: 60 }), 2);
  assert.equal(countAlertsForArea([near], area, 5), 0);
  assert.equal(countAlertsForArea([near, quake(-99.8)], area, 4), 1);
  assert.equal(countAlertsForArea([{ ...near, shaking: undefined }], area), 0);
  assert.equal(countAlertsForArea([{ ...near, state: 'cancelled' }], area), 0);
});

test('the menu lists named places first, then towns alphabetically', () => {
  const places = ['School', 'Hospital', 'Zacatlán', 'Álamo', 'Puebla'].map((name, index) => {
    return { id: name, name, position: point(17, -99), ...(index < 2 && { named: true as const }) };
  });
  const names = sortPlacesForMenu(places, 'es').map(({ name }) => name);
  assert.deepEqual(names, ['School', 'Hospital', 'Álamo', 'Puebla', 'Zacatlán']);
});

test("the visitor's place comes first, also if it is not warned", () => {
  const [own] = warnedPlacesForSubscriber(quake(-98.4), toSubscriptionArea({ radiusKm: 30 }, TOWNS, away));
  assert.deepEqual([own?.name, own?.intensity], ['Acapulco', 1]);
});
