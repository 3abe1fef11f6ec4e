import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distanceM } from '../../../../../core/geo/position.ts';
import { sensorNoiseAt } from '../../../../../firmware-sim/ground-motion/noise.ts';
import { groundAccelerationAt } from '../../../../../firmware-sim/ground-motion/shaking.ts';
import { alertsOf, atKm, packsOf, START_US, stationsAt, type Motion } from '../../../../support/simulated-stations.ts';
import { sweep } from '../../../../support/sweeps.ts';

const EAST_KM = [0, 2, -2, -1, 1, -2, 2, 0.5, -1.3, 1];
const NORTH_KM = [0, 1, -1, 2, -2, 1, -1, 1.5, -0.6, 0.6];
const [DEAD, NOISY] = [3, 6];
const STATIONS = stationsAt(EAST_KM.map((east, index) => [east, NORTH_KM[index] ?? 0])).filter(
  ({ index }) => index !== DEAD,
);
const QUAKE = { ...atKm(12, -14), depthKm: 9, magnitude: 6, originMs: START_US / 1000 + 25_000, seed: 7 };
const SITES = new Map(STATIONS.map(({ index, position }) => [index, { index, position, sampleUs: 40_000 }]));

/** An earthquake 25 s after the stations have started. */
function recordWithNoise(seed: number) {
  const motions: Motion[] = [
    ({ index }, atS) => groundAccelerationAt(SITES.get(index)!, QUAKE, START_US + Math.round(atS * 1e6)),
    ({ index }, atS) => sensorNoiseAt(seed, index, Math.round(atS * 1e6), index === NOISY ? 0.15 : 0.002),
  ];
  return { stations: STATIONS, motions, untilS: 40 };
}

const alertWithNoise = (seed: number) => alertsOf(recordWithNoise(seed))[0] ?? [];

test('a noisy station that has just started does not keep an epicentre from being revised', () => {
  const alert = alertWithNoise(2);
  const [first, last] = [alert[0], alert.at(-1)].map((version) => version?.evidence.origin);
  assert.ok(first !== undefined && last !== undefined);
  assert.ok(
    last.error_m < 0.75 * first.error_m,
    `stated ${first.error_m} m at first, and ${last.error_m} m in the end`,
  );
  assert.ok(distanceM(last, QUAKE) < last.error_m);
});

test('every quiet station votes in the minute after its start, although its first samples understate its noise', () => {
  for (const seed of sweep({ sample: [7], whole: [7, 11, 13] })) {
    const last = alertWithNoise(seed).at(-1);
    assert.ok(last);
    const voters = new Set(last.evidence.readings.map(({ device }) => device));
    const missing = STATIONS.filter(({ index, device }) => index !== NOISY && !voters.has(device));
    assert.deepEqual(missing, [], `seed ${seed}`);
    assert.ok(distanceM(last.position, QUAKE) < (last.evidence.origin?.error_m ?? NaN), `seed ${seed}`);
  }
});

test('a station votes when the P wave arrives just as the warm-up of its rule ends', () => {
  const recording = { ...recordWithNoise(2), untilS: 34 };
  const packs = packsOf(recording);
  const votesOf = (sent: typeof packs) => alertsOf(recording, undefined, sent)[0]?.at(-1)?.evidence.readings ?? [];
  const quiet = votesOf(packs).filter(({ device }) => device !== `dev-${NOISY}`);
  assert.equal(quiet.length, STATIONS.length - 1);
  for (const warmUpS of sweep({ sample: [19.8, 20], whole: [19.8, 19.9, 20] })) {
    const startsUs = new Map(quiet.map(({ device, time_us: onsetUs }) => [device, onsetUs - warmUpS * 1e6]));
    const shortened = packs.flatMap((pack) => {
      const readings = pack.readings.filter(({ timeUs }) => timeUs >= (startsUs.get(pack.device) ?? Infinity));
      return readings.length === 0 ? [] : { ...pack, readings };
    });
    assert.equal(votesOf(shortened).length, quiet.length, `onsets ${warmUpS} s after the start`);
  }
});

test('a noisy station that raises the alert by strong motion does not date the earthquake from its own start', () => {
  const recording = recordWithNoise(2);
  // A network stall delays all but two quiet stations, so that there are too few onsets at first.
  const packs = packsOf(recording)
    .map((pack) =>
      [0, 1, NOISY].some((index) => pack.device === `dev-${index}`) || pack.arrivedUs < QUAKE.originMs * 1000
        ? pack
        : { ...pack, arrivedUs: Math.max(pack.arrivedUs, QUAKE.originMs * 1000 + 12e6) },
    )
    .sort((a, b) => a.arrivedUs - b.arrivedUs);
  const { shaking, origin } = alertsOf(recording, undefined, packs)[0]?.at(-1)?.evidence ?? {};
  assert.ok(Math.abs((shaking?.magnitude ?? NaN) - QUAKE.magnitude) <= 0.5, `M${shaking?.magnitude}`);
  assert.ok(Math.abs((origin?.time_us ?? NaN) / 1000 - QUAKE.originMs) < 5000);
});
