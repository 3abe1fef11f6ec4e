import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplayPack } from '../../../../../core/detection/engine/detection-replay.ts';
import { distanceM } from '../../../../../core/geo/position.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
} from '../../../../support/simulated-stations.ts';

const ORIGIN_S = 55;
const recording = {
  stations: SPARSE_NETWORK.slice(0, 4),
  motions: [quakeAt(atKm(0, 5), 5.2, ORIGIN_S)],
  untilS: ORIGIN_S + 20,
};
const packs = packsOf(recording);
const startUs = packs[0]?.readings[0]?.timeUs ?? 0;

/** Changes the clock or the link of the station nearest the epicentre. Both are functions of the elapsed seconds. */
function withFault(aheadS: (elapsedS: number) => number, delayS: (elapsedS: number) => number = () => 0): ReplayPack[] {
  return packs
    .map((pack, nonce) => {
      const elapsedS = (pack.arrivedUs - startUs) / 1e6;
      const [aheadUs, delayUs] = pack.device === 'dev-0' ? [aheadS(elapsedS) * 1e6, delayS(elapsedS) * 1e6] : [0, 0];
      return {
        ...pack,
        arrivedUs: pack.arrivedUs + delayUs,
        createdUs: Math.floor((pack.arrivedUs + aheadUs) / 1e6) * 1e6,
        clock: { key: 'key', nonce, createdUs: Math.floor((pack.arrivedUs + aheadUs) / 1e6) * 1e6 },
        readings: pack.readings.map((reading) => ({ ...reading, timeUs: reading.timeUs + aheadUs })),
      };
    })
    .sort((a, b) => a.arrivedUs - b.arrivedUs);
}

function outcomeOf(sent: ReplayPack[]) {
  const [alert, ...others] = alertsOf(recording, earthquakeRules(), sent);
  const [first, last] = [alert?.[0], alert?.at(-1)];
  assert.ok(first !== undefined && last !== undefined, 'no alert');
  assert.equal(others.length, 0);
  const vote = last.evidence.readings.find(({ device }) => device === 'dev-0');
  return { alertS: first.publishedS, position: last.position, originUs: last.atUs, voteUs: vote?.time_us ?? NaN };
}

const healthy = outcomeOf(withFault(() => 0));

for (const [name, aheadS] of [
  ['8 s behind', () => -8],
  ['4 s ahead', () => 4],
  ['8 s behind until it was set, just before', (elapsedS) => (elapsedS < ORIGIN_S - 4 ? -8 : 0)],
  ['4 s ahead until it was set, just before', (elapsedS) => (elapsedS < ORIGIN_S - 7 ? 4 : 0)],
] as [string, (elapsedS: number) => number][]) {
  test(`an earthquake is reported on time and in place when a station's clock is ${name}`, () => {
    const { alertS, position, originUs, voteUs } = outcomeOf(withFault(aheadS));
    assert.ok(Math.abs(voteUs - healthy.voteUs) < 0.5e6, `its trigger is ${(voteUs - healthy.voteUs) / 1e6} s off`);
    assert.ok(alertS <= healthy.alertS, `alert after ${alertS} s instead of ${healthy.alertS}`);
    assert.ok(distanceM(position, healthy.position) < 3000);
    assert.ok(Math.abs(originUs - healthy.originUs) < 0.5e6);
  });
}

test('the delay of a congested link is not mistaken for a slow clock', () => {
  const { voteUs } = outcomeOf(
    withFault(
      () => 0,
      (elapsedS) => 3 + elapsedS / 30,
    ),
  );
  assert.equal(voteUs, healthy.voteUs);
});
