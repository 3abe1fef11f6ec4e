import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideLivePauseMs } from '../../../../console/resident/state/poll-pace.ts';
import { updatePresence, type DevicePresence } from '../../../../core/detection/quorum/presence.ts';
import { assessSensorAreas, decideLostAtMs, type WatchedStation } from '../../../../core/health/sensor-areas.ts';

const RULE = { k: 3, within_m: 300_000 };
const NOW_MS = 100;
const DEVICE = { device: 'station', site: null, owner: null, position: { lat: 0, lon: 0 } };

const stationsAt = (lat: number, lostAtMs: readonly number[], owner: string | null = null): WatchedStation[] =>
  lostAtMs.map((ms, index) => ({
    device: `${lat} ${owner} ${index}`,
    site: null,
    owner,
    position: { lat, lon: 10.123 },
    lostAtMs: ms,
  }));
const assess = (...groups: WatchedStation[][]) => assessSensorAreas([{ rule: RULE, stations: groups.flat() }], NOW_MS);
const statesOf = (...groups: WatchedStation[][]) =>
  assess(...groups)
    .areas.map(({ state }) => state)
    .join();

test('an area gives only its centre, and holds until its quorum could be lost', () => {
  assert.deepEqual(assess(stationsAt(1.234, [0, 200, 300, 400, 500])), {
    areas: [{ lat: 1, lon: 10, state: 'working', stations: 4 }],
    holdsUntilMs: 300,
  });
});

test('an area needs a live station, and a quorum of independent ones in reach', () => {
  const live = [200, 200, 200];
  assert.equal(statesOf(stationsAt(1, [0, 200, 200]), stationsAt(5, live)), 'offline,working');
  assert.equal(statesOf(stationsAt(1, [0, 200, 200]), stationsAt(3, live)), 'sparse,working');
  assert.equal(statesOf(stationsAt(1, [0]), stationsAt(2, live)), 'offline,working');
  assert.equal(statesOf(stationsAt(1.24, [200]), stationsAt(1.26, [200, 200])), 'working,working');
  assert.equal(statesOf(stationsAt(1, live, 'school'), stationsAt(1, [0, 200])), 'offline');
  assert.equal(statesOf(stationsAt(1, [200]), stationsAt(9, live)), 'working');
});

test('stations of different rules form no quorum, and a station of two rules counts once', () => {
  const stations = stationsAt(1, [200, 200, 0, 200]);
  const networks = [stations.slice(0, 3), stations.slice(1)].map((own) => ({ rule: RULE, stations: own }));
  assert.deepEqual(assessSensorAreas(networks, NOW_MS).areas, [{ lat: 1, lon: 10, state: 'offline', stations: 3 }]);
});

/** The silence that a station is allowed after five records, each of which arrives as messages of `messageS`. */
function allowedSilenceS(recordS: number, messageS: number, travelS?: number): number {
  let presence: DevicePresence | undefined;
  for (let untilS = messageS; untilS <= 5 * recordS; untilS += messageS) {
    const arrivedS = Math.ceil(untilS / recordS) * recordS + (travelS ?? 0);
    presence = updatePresence(presence, DEVICE, untilS * 1e6, arrivedS * 1e6);
  }
  assert.ok(presence);
  const delayS = travelS === undefined ? undefined : travelS + recordS / 2;
  return decideLostAtMs(presence, { delayS }) / 1000 - presence.atUs / 1e6;
}

test('a station is lost after 15 s of silence, unless it always pauses about that long', () => {
  assert.deepEqual([allowedSilenceS(1, 1), allowedSilenceS(10, 10), allowedSilenceS(30, 30)], [15, 15, 35]);
  assert.deepEqual([allowedSilenceS(7, 1, 5), allowedSilenceS(18, 1, 3), allowedSilenceS(4, 1, 40)], [15, 23, 25]);
  const afterOutage = { ...DEVICE, atUs: 0, untilUs: 0, periodUs: 450e6 };
  assert.equal(decideLostAtMs(afterOutage, { intervalS: 1 }), 15_000);
});

test('a page asks again within 2 s of a possible loss, and otherwise every 15 s', () => {
  for (const chance of [0, 0.5, 1]) {
    for (const recheckMs of [1, 3000, 11_000, 14_500]) {
      const pauseMs = decideLivePauseMs(recheckMs, chance);
      assert.ok(pauseMs >= Math.max(2000, recheckMs / 2) && pauseMs <= Math.max(2000, recheckMs), `${pauseMs} ms`);
    }
    assert.deepEqual([decideLivePauseMs(undefined, chance), decideLivePauseMs(25_000, chance)], [15_000, 15_000]);
  }
});
