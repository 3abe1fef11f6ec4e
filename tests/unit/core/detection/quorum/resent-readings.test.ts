import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
  START_US,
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
  assert.equal(late?.[1], live?.[1]);
});
