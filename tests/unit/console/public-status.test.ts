import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  awaitFirstHealthCheck,
  derivePublicStatus,
  findRecentAlertCancellation,
  rankActiveEarthquakes,
} from '../../../console/pages/public/public-status.ts';
import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { toApiShaking } from '../../../control/alerting/places/alert-places.ts';
import { shakingOfMagnitude } from '../../support/shaking.ts';

const page: PublicStatusPage = {
  alerts: [],
  history_complete: true,
  detection: 'available',
  online: 5,
  stations_online: 5,
  places: [],
  proved_at: null,
};

test('the public page says "no earthquake" only from fresh data with sensors online', () => {
  assert.equal(derivePublicStatus(page, 2000, false).network, 'quiet');
  assert.equal(derivePublicStatus(undefined, 0, false).network, 'loading');
  assert.equal(derivePublicStatus(undefined, 11_000, false).network, 'unavailable');
  assert.equal(derivePublicStatus(page, 11_000, false).network, 'unavailable');
  assert.equal(derivePublicStatus(page, 2000, true).network, 'unavailable');
  assert.equal(derivePublicStatus({ ...page, stations_online: 0 }, 2000, false).network, 'offline');
  assert.equal(derivePublicStatus({ ...page, detection: 'unavailable' }, 2000, false).network, 'undetected');
  const frozenWorker = { ...page, online: 0, stations_online: null, detection: 'unavailable' } as const;
  assert.equal(derivePublicStatus(frozenWorker, 2000, false).network, 'undetected');
  assert.equal(derivePublicStatus({ ...page, detection: 'unknown' }, 2000, false).network, 'unverified');
});

test('an earthquake stays on the page when it takes the sensors or the server down', () => {
  const earthquake = { state: 'active' } as PublicAlert;
  const shaking = { ...page, alerts: [earthquake], stations_online: 0 };
  assert.deepEqual(derivePublicStatus(shaking, 0, false), { network: 'offline', earthquake });
  assert.deepEqual(derivePublicStatus(shaking, 0, true), { network: 'unavailable', earthquake });
});

test('a cancellation is announced for 15 minutes, but never over a real earthquake', () => {
  const at = (s: number): string => new Date(s * 1000).toISOString();
  const alert = (state: PublicAlert['state'], fromS: number, toS?: number) =>
    ({ state, began_at: at(fromS), ended_at: toS === undefined ? null : at(toS), reason: 'Blasting' }) as PublicAlert;
  const cancelled = alert('cancelled', 100, 130);
  assert.deepEqual(findRecentAlertCancellation([cancelled, alert('cleared', 0, 60)], 140_000), {
    atMs: 130_000,
    reason: 'Blasting',
  });
  assert.equal(findRecentAlertCancellation([cancelled], 131_000 + 900_000), undefined);
  for (const real of [alert('active', 90), alert('cleared', 60, 120), alert('cleared', 135, 200)]) {
    assert.equal(findRecentAlertCancellation([cancelled, real], 210_000), undefined);
  }
});

test('an aftershock leads once the main shock has passed the named places, unless it still threatens the resident', () => {
  const epicentre = { lat: 35.77, lon: -117.6 };
  const hospital = { id: 'hospital', name: 'Hospital', position: { lat: 35.64, lon: -117.67 } };
  const earthquake = (id: string, severity: string, magnitude: number, atS: number) => {
    const at = new Date(atS * 1000).toISOString();
    const origin = { ...epicentre, depth_m: 8000, time_us: atS * 1e6 };
    const point = { type: 'Point', coordinates: [epicentre.lon, epicentre.lat] };
    return {
      ...{ id, severity, state: 'active', began_at: at, wave: { at, origin: point, depth_m: 8000 } },
      ...toApiShaking({ origin, shaking: shakingOfMagnitude(epicentre, magnitude) }, [hospital]),
    } as PublicAlert;
  };
  const main = earthquake('main', 'Extreme', 7, 0);
  const withAftershockAt = (atS: number) => [main, earthquake('aftershock', 'Moderate', 4.8, atS)];
  const leadingAt = (atS: number) =>
    derivePublicStatus({ ...page, alerts: withAftershockAt(atS) }, 0, false, (atS + 2) * 1000).earthquake?.id;
  assert.equal(leadingAt(20), 'main');
  assert.equal(leadingAt(100), 'aftershock');
  const own = { name: 'Los Angeles', position: { lat: 34.05, lon: -118.24 }, townId: undefined, radiusKm: 100 };
  assert.equal(rankActiveEarthquakes(withAftershockAt(100), 102_000, own)[0]?.id, 'main');
  assert.equal(rankActiveEarthquakes(withAftershockAt(100), 600_000)[0]?.id, 'main');
});

test('the first visitor waits for the health check before being told that the status is unknown', () => {
  const networkAfter = (detection: PublicStatusPage['detection'], ms: number) =>
    awaitFirstHealthCheck(derivePublicStatus({ ...page, detection }, 0, false), ms).network;
  assert.equal(networkAfter('unknown', 500), 'loading');
  assert.equal(networkAfter('unknown', 6000), 'unverified');
  assert.equal(networkAfter('unavailable', 500), 'undetected');
});
