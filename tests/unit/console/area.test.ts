import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areaOf, countMails } from '../../../console/pages/open/area.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';

const point = (lat: number, lon: number) => ({ type: 'Point' as const, coordinates: [lon, lat] as [number, number] });
const TOWNS = [
  { id: 'acapulco', name: 'Acapulco', position: point(16.86, -99.88) },
  { id: 'ometepec', name: 'Ometepec', position: point(16.69, -98.41) },
];
const away = (km: number, town: string): string => `${km} km from ${town}`;

test('an area is named by the town in which its middle is, or by the nearest one', () => {
  const nameOf = (choice: Parameters<typeof areaOf>[0]): string | undefined => areaOf(choice, TOWNS, away)?.name;
  assert.equal(nameOf({ radiusKm: 100 }), 'Acapulco');
  assert.equal(nameOf({ radiusKm: 100, townId: 'ometepec' }), 'Ometepec');
  assert.equal(nameOf({ radiusKm: 100, townId: 'acapulco', spot: { lat: 16.7, lon: -98.4 } }), 'Ometepec');
  const between = areaOf({ radiusKm: 30, spot: { lat: 16.69, lon: -98.9 } }, TOWNS, away);
  assert.deepEqual([between?.name, between?.townId], ['52 km from Ometepec', undefined]);
  assert.equal(areaOf({ radiusKm: 100 }, [], away), undefined);
});

test('somebody would have got a mail for each earthquake that was strong in the area, and two for a false one', () => {
  const quake = (lat: number, lon: number, state: PublicAlert['state'] = 'cleared'): PublicAlert => ({
    ...{ id: '', state, severity: 'Severe', headline: 'Earthquake', reason: null, agreement: null, near: null },
    ...{ began_at: '2018-02-16T23:39:39Z', ended_at: null, strong_within_km: 80, version: 1, status: 'Actual' },
    wave: { origin: point(lat, lon), at: '', depth_m: 0, error_m: 0, fast_m_s: 6500, slow_m_s: 3700 },
  });
  const area = areaOf({ radiusKm: 30 }, TOWNS, away);
  assert.ok(area !== undefined);
  // 105 and 115 km from the middle.
  const [near, far] = [quake(16.86, -98.894), quake(16.86, -98.8)];
  assert.equal(countMails([near, far], area), 1);
  assert.equal(countMails([near, far], { ...area, radiusKm: 60 }), 2);
  assert.equal(countMails([{ ...near, strong_within_km: 0 }], area), 0);
  assert.equal(countMails([quake(16.86, -98.894, 'cancelled')], area), 2);
});
