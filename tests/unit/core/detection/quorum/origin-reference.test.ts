import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  estimateOrigin,
  type WaveArrival,
  type UntriggeredStation,
} from '../../../../../core/detection/quorum/origin.ts';
import { START_US } from './wave-triggers.ts';

const WAVE = { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000, 12_000] };

/** Of a quake at 47.20 N, 19.30 E, in 10 km: the fourth is late by a third of a second, the fifth is the slow wave. */
const ARRIVALS: readonly WaveArrival[] = (
  [
    [47.23, 19.34, 1.83],
    [47.11, 19.25, 2.44],
    [47.31, 19.18, 3.04],
    [47.05, 19.45, 4.08],
    [47.25, 19.61, 7.45],
  ] as const
).map(([lat, lon, timeS]) => ({ position: { lat, lon }, timeUs: START_US + timeS * 1e6 }));

/** Heard until the wave would have come, until the slow one would have, and long before. */
const SILENCES: readonly UntriggeredStation[] = (
  [
    [47.45, 19.6, 9],
    [46.95, 18.9, 14],
    [47.2, 19.9, 3],
  ] as const
).map(([lat, lon, timeS]) => ({ position: { lat, lon }, heardUntilUs: START_US + timeS * 1e6 }));

/** Position in 0.001 degrees, time in ms, depth and error in m. */
function estimate(arrivals: readonly WaveArrival[], silences: readonly UntriggeredStation[]): readonly number[] {
  const options = { wave: WAVE, arrivalErrorS: 0.4, reachM: 60_000 };
  const { position, timeUs, depthM, errorM } = estimateOrigin(arrivals, silences, options);
  return [position.lat * 1000, position.lon * 1000, (timeUs - START_US) / 1000, depthM, errorM].map(Math.round);
}

test('a known quake is found within a kilometre, and the same place in whatever order it is told', () => {
  const found = estimate(ARRIVALS, SILENCES);
  assert.deepEqual(estimate(ARRIVALS.toReversed(), SILENCES.toReversed()), found);
  assert.deepEqual(found, [47208, 19293, 352, 7070, 4358]);
  assert.deepEqual(estimate(ARRIVALS, []), [47210, 19278, 194, 7353, 7762]);
  assert.deepEqual(estimate(ARRIVALS.slice(0, 2), SILENCES), [47197, 19307, 277, 7496, 13317]);
});
