/** Earthquakes that a point inside the network does not describe. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplayPack } from '../../../../core/detection/engine/detection-replay.ts';
import { distanceM } from '../../../../core/geo/position.ts';
import { shakingAt } from '../../../../core/seismology/shaking.ts';
import { ZERO_VECTOR } from '../../../../firmware-sim/scenarios/field/disturbance.ts';
import { readRecordedDataset } from '../../../../measure/bench/detection/network-folder.ts';
import { loadRecording, replayRecording } from '../../../../measure/bench/detection/replay-recording.ts';
import { withRecordingAdded } from '../../../../measure/bench/detection/transform-recording.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  START_US,
  SPARSE_NETWORK,
  stationsAt,
  type Motion,
} from '../../../support/simulated-stations.ts';
import { skipLongReplay } from '../../../support/outside-data.ts';

const TOWN = stationsAt([
  [0, 0],
  [3, 1],
  [-2, 3],
  [1, -4],
  [-4, -2],
  [5, 4],
]);

test('six stations in one town do not pull a distant earthquake towards them', () => {
  const epicentre = atKm(120, 0);
  const [versions = [], ...others] = alertsOf({ stations: TOWN, motions: [quakeAt(epicentre, 6.8, 22)], untilS: 75 });
  assert.equal(others.length, 0);
  const first = versions[0]?.evidence.origin ?? assert.fail();
  assert.ok(
    distanceM(first, epicentre) <= 2 * first.error_m,
    `${distanceM(first, epicentre)} m off, stated ${first.error_m}`,
  );
  // Its direction is unknown, so it is not named after a town that may lie the other way.
  assert.ok(distanceM(versions[0]?.evidence.shaking?.anchor ?? epicentre, atKm(0, 0)) < 15_000);
  const magnitude = versions.at(-1)?.evidence.shaking?.magnitude ?? NaN;
  assert.ok(Math.abs(magnitude - 6.8) <= 0.7, `M${magnitude}`);
  const warned = versions.find(({ evidence }) => (shakingAt(evidence, atKm(0, 0))?.warnedIntensity ?? 1) >= 3);
  assert.ok((warned?.publishedS ?? Infinity) < 22 + 120 / 3.7 - 5, `warned at ${warned?.publishedS} s`);
});

test('shaking that peaks at once is a small earthquake nearby, and shaking that grows for a minute a great one', () => {
  const finalMagnitude = (motion: Motion, untilS: number): number =>
    alertsOf({ stations: TOWN, motions: [motion], untilS })[0]?.at(-1)?.evidence.shaking?.magnitude ?? NaN;
  assert.ok(finalMagnitude(quakeAt(atKm(5, 5), 3.6, 22), 40) < 4);
  assert.ok(finalMagnitude(quakeAt(atKm(0, -260), 8.4, 22), 140) > 6.7);
});

test('a rupture of 200 km is one alert, which warns the far end of the fault in time', () => {
  const stations = stationsAt(Array.from({ length: 12 }, (_, index) => [20 * index - 15, index % 2 === 0 ? 12 : -14]));
  const rupture = { strikeDeg: 90, aheadKm: 200, behindKm: 0 };
  const quake = quakeAt({ ...atKm(0, 0), rupture }, 7.6, 22);
  const [versions = [], ...others] = alertsOf({ stations, motions: [quake], untilS: 115 });
  assert.deepEqual([others.length, versions.at(-1)?.severity], [0, 'Extreme']);
  const warned = versions.find(({ evidence }) => (shakingAt(evidence, atKm(195, 0))?.warnedIntensity ?? 1) >= 6);
  assert.ok((warned?.publishedS ?? Infinity) < 22 + 195 / 2.8, `told VI at ${warned?.publishedS} s`);
});

test('dead sensors that still report do not hide an earthquake beside them', () => {
  const quake = quakeAt(atKm(0, 0), 5.5, 22);
  const stations = [
    ...SPARSE_NETWORK,
    ...stationsAt([
      [2, 3],
      [-6, -4],
    ]).map((one) => ({ ...one, device: `dead-${one.index}`, index: one.index + 6 })),
  ];
  const motion: Motion = (station, elapsedS) => (station.index < 6 ? quake(station, elapsedS) : ZERO_VECTOR);
  const [versions = [], ...others] = alertsOf({ stations, motions: [motion], untilS: 50 });
  assert.deepEqual([others.length, versions.at(-1)?.kind], [0, 'cleared']);
  const { origin, shaking } = versions.at(-1)?.evidence ?? assert.fail();
  assert.ok(distanceM(origin ?? assert.fail(), atKm(0, 0)) < 20_000);
  assert.ok(Math.abs((shaking?.magnitude ?? NaN) - 5.5) <= 0.5, `M${shaking?.magnitude}`);
});

const RECORDINGS = '../shared/data/openeew';
const skip = skipLongReplay(RECORDINGS);

test('Acapulco gets the V that its stations measured in the M5.0 next to it', { skip }, async () => {
  const { devices, quakes } = readRecordedDataset(RECORDINGS);
  const quake = quakes.find(({ recording }) => recording === '2017_12_25') ?? assert.fail();
  const last = replayRecording(await loadRecording(quake), devices, earthquakeRules()).findLast(
    (one) => one.of === 'quorum',
  );
  const intensity = shakingAt(last?.transition.evidence ?? {}, { lat: 16.85, lon: -99.88 })?.warnedIntensity;
  assert.equal(Math.floor(intensity ?? NaN), 5);
});

test(
  'an M7.2 that is first taken for a small earthquake in the coda of another still warns Mexico City',
  { skip },
  async () => {
    const { devices, quakes } = readRecordedDataset(RECORDINGS);
    const named = (name: string) => quakes.find(({ recording }) => recording === name) ?? assert.fail();
    const [main, other] = [named('2018_2_16'), named('2020_1_29')];
    const shiftS = (main.originUs - other.originUs) / 1e6 - 45;
    const both = withRecordingAdded(await loadRecording(main), await loadRecording(other), shiftS, 1);
    // The S wave reaches the city after 100 s.
    const inTime = both.filter(({ cloud_t: timeS }) => timeS < main.originUs / 1e6 + 90);
    const intensities = replayRecording(inTime, devices, earthquakeRules()).map(
      ({ transition }) => shakingAt(transition.evidence, { lat: 19.43, lon: -99.13 })?.warnedIntensity ?? 1,
    );
    assert.ok(Math.max(...intensities) >= 3);
  },
);

for (const [first, near, far] of [
  ['strong motion', 3, 2],
  ['onsets', 2, 3],
] as const) {
  test(`an earthquake that a town has found by ${first} stays one alert when the stations at its source report late`, () => {
    const atSource = [
      [0, 12],
      [10, -8],
      [-15, -10],
    ] as const;
    const inTown = [
      [135, 0],
      [139, 8],
      [143, -3],
    ] as const;
    const stations = stationsAt([...atSource.slice(0, near), ...inTown.slice(0, far)]);
    const recording = { stations, motions: [quakeAt(atKm(0, 0), 6.9, 25)], untilS: far === 2 ? 74 : 56 };
    const packs = packsOf(recording);
    const isHeld = ({ device, arrivedUs }: ReplayPack) => device < `dev-${near}` && arrivedUs > START_US + 24e6;
    const [[alone] = []] = alertsOf(
      recording,
      earthquakeRules(),
      packs.filter((pack) => !isHeld(pack)),
    );
    assert.equal(alone?.evidence.limit, far);
    const backUs = START_US + Math.round((alone.publishedS + 1) * 1e6);
    const late = packs
      .map((pack) => (isHeld(pack) ? { ...pack, arrivedUs: Math.max(pack.arrivedUs, backUs) } : pack))
      .sort((a, b) => a.arrivedUs - b.arrivedUs);
    const [versions = [], ...others] = alertsOf(recording, earthquakeRules(), late);
    assert.equal(others.length, 0);
    const { evidence, position } = versions.at(-1) ?? assert.fail();
    assert.ok(distanceM(position, atKm(0, 0)) < 30_000, `${distanceM(position, atKm(0, 0))} m off`);
    assert.ok(Math.abs((evidence.shaking?.magnitude ?? 0) - 6.9) <= 0.6, `M${evidence.shaking?.magnitude}`);
  });
}
