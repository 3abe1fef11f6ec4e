import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateOfflineStationDelay } from '../../../../../core/detection/quorum/offline-delay.ts';

const DEGREE_M = 111_195;
/** North of where it began. */
const at = (km: number) => ({ lat: (km * 1000) / DEGREE_M, lon: 0 });
const device = (name: string, km: number, owner: string | null = null) => {
  return { device: name, site: null, owner, position: at(km) };
};
/** A wave of 5 km/s; each device triggers 2 s behind it. */
const vote = (name: string, km: number, owner: string | null = null) => {
  return { ...device(name, km, owner), onsetUs: (km / 5 + 2) * 1e6 };
};
const quorum = {
  needed: 3,
  wave: { fast_m_s: 5000 },
  origin: { position: { lat: 0, lon: 0 }, depthM: 0, timeUs: 0 },
  votes: [vote('a', 10), vote('b', 60), vote('c', 100)],
};

test('devices that were silent near the origin have delayed the alert by what the next vote took longer', () => {
  assert.deepEqual(estimateOfflineStationDelay(quorum, [device('d', 20), device('e', 200)]), { devices: ['d'], s: 8 });
  assert.deepEqual(estimateOfflineStationDelay(quorum, [device('d', 20), device('e', 30)]), {
    devices: ['d', 'e'],
    s: 14,
  });
});

test('those that would have come later, or whose owner has voted, have delayed nothing', () => {
  assert.equal(estimateOfflineStationDelay(quorum, [device('e', 200)]), undefined);
  assert.equal(estimateOfflineStationDelay(quorum, []), undefined);
  const votes = [vote('a', 10, 'ana'), vote('b', 60), vote('c', 100)];
  assert.equal(estimateOfflineStationDelay({ ...quorum, votes }, [device('d', 20, 'ana')]), undefined);
});

test('a silent device is thought to trigger as late as the median vote', () => {
  const votes = [vote('a', 10), { ...vote('b', 60), onsetUs: 12e6 }, vote('c', 100)];
  assert.deepEqual(estimateOfflineStationDelay({ ...quorum, votes }, [device('d', 80)]), { devices: ['d'], s: 4 });
});

test('nothing is estimated when fewer votes are known than were needed', () => {
  assert.equal(estimateOfflineStationDelay({ ...quorum, needed: 4 }, [device('d', 20)]), undefined);
});
