import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peakIntensity } from '../../../../../core/seismology/estimate-shaking.ts';
import { sumVectors } from '../../../../../firmware-sim/scenarios/field/disturbance.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
  START_US,
  stationsAt,
  type Motion,
} from '../../../../support/simulated-stations.ts';

test('an earthquake in readings that are resent after a 45 s outage has a magnitude from its first warning', () => {
  const recording = { stations: SPARSE_NETWORK.slice(0, 4), motions: [quakeAt(atKm(0, 10), 5.5, 30)], untilS: 80 };
  const packs = packsOf(recording);
  const [downUs, upUs] = [START_US + 28e6, START_US + 73e6];
  const resent = packs.map((pack) => {
    const { arrivedUs } = pack;
    const isHeld = arrivedUs > downUs && arrivedUs < upUs + 1e6;
    return isHeld ? { ...pack, createdUs: arrivedUs, arrivedUs: upUs + (arrivedUs - downUs) / 46 } : pack;
  });
  const [live, late] = [packs, resent].map((sent) => {
    const [alert = [], ...others] = alertsOf(recording, earthquakeRules(), sent);
    assert.equal(others.length, 0);
    return [alert[0], alert.at(-1)].map((version) => version?.evidence.shaking?.magnitude ?? NaN);
  });
  assert.ok(Math.abs((late?.[0] ?? NaN) - 5.5) <= 0.5, `first magnitude ${late?.[0]}`);
  // The posterior is sampled, so its median moves by a rounding step with the order of the reports.
  assert.ok(Math.abs((late?.[1] ?? NaN) - (live?.[1] ?? NaN)) < 0.15, `final magnitudes ${late?.[1]} and ${live?.[1]}`);
});

test('stations that reconnect one after another keep the intensity that they measured', () => {
  const stations = stationsAt([
    [0, 0],
    [4, 2],
    [40, 10],
    [-55, 20],
  ]);
  // The town's ground amplifies the shaking beyond what the magnitude predicts.
  const quake = quakeAt(atKm(2, 10), 5.3, 30);
  const amplified: Motion = (station, elapsedS) =>
    sumVectors(Array.from({ length: station.index < 2 ? 5 : 1 }, () => quake(station, elapsedS)));
  const recording = { stations, motions: [amplified], untilS: 82 };
  const packs = packsOf(recording);
  const backAtS: Record<string, number> = { 'dev-0': 42, 'dev-1': 54, 'dev-2': 68, 'dev-3': 78 };
  const staggered = packs
    .map((pack) => {
      const { arrivedUs, device } = pack;
      const [downUs, upUs] = [START_US + 28e6, START_US + (backAtS[device] ?? 0) * 1e6];
      const isHeld = arrivedUs > downUs && arrivedUs < upUs;
      return isHeld ? { ...pack, createdUs: arrivedUs, arrivedUs: upUs - (upUs - arrivedUs) / 100 } : pack;
    })
    .sort((a, b) => a.arrivedUs - b.arrivedUs);
  const [live = NaN, late = NaN] = [packs, staggered].map((sent) => {
    const [alert = [], ...others] = alertsOf(recording, earthquakeRules(), sent);
    assert.equal(others.length, 0);
    return peakIntensity(alert.at(-1)?.evidence.shaking?.sites ?? []);
  });
  assert.ok(live >= 5, `live intensity ${live}`);
  assert.ok(Math.abs(late - live) < 0.15, `${late} and ${live}`);
});
