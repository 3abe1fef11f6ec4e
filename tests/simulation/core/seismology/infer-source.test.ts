import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inferSource } from '../../../../core/seismology/infer-source.ts';
import type { Observation } from '../../../../core/seismology/likelihood.ts';
import { quantileOf } from '../../../../core/seismology/predict-shaking.ts';
import { grownUntil } from '../../../../core/seismology/source.ts';
import { Wavefield } from '../../../../core/seismology/wavefield.ts';

const MODEL = {
  fast_m_s: 6400,
  slow_m_s: 3700,
  depths_m: [10_000, 20_000],
  isEarth: true,
  onsetErrorS: 0.4,
  reachM: 300_000,
  hasAmplitudes: true,
};
const PLACES_KM = [
  [0, 0],
  [35, 10],
  [-30, 40],
  [10, -60],
  [70, 50],
] as const;

/** What the model itself predicts for a source near the first station, which has its onset at time 0. */
function observe(magnitude: number, { depthM = 12_000, untilS = 60, scale = 1 } = {}): Observation[] {
  const source = { x: 8000, y: 6000, depthM, timeS: 0, magnitude, east: 0, north: 1, aheadM: 0, behindM: 0 };
  const field = new Wavefield(source, MODEL);
  const firstS = field.at({ x: 0, y: 0 }, 0).fastS;
  return PLACES_KM.map(([east, north]) => {
    const place = { x: east * scale * 1000, y: north * scale * 1000 };
    const { fastS, slowS, acceleration, displacement } = field.at(place, firstS + untilS);
    const onsets = [
      { timeS: fastS - firstS, kind: 'first', otherRate: 1e-4 },
      { timeS: slowS - firstS, kind: 'later', otherRate: 0.01 },
    ] as const;
    const background = { acceleration: 0.001, displacement: 1e-6 };
    return { ...place, untilS, background, onsets, peakS: NaN, peak: { acceleration, velocity: 0, displacement } };
  });
}

const median = (observations: readonly Observation[], key: 'magnitude' | 'depthM' = 'magnitude'): number =>
  quantileOf(inferSource(observations, MODEL).sources, 0.5, (source) => source[key]);

test('the magnitude is recovered, and the same observations always give the same posterior', () => {
  for (const magnitude of [4.5, 5.5, 6.5]) {
    const estimate = median(observe(magnitude));
    assert.ok(Math.abs(estimate - magnitude) <= 0.3, `M${estimate} for M${magnitude}`);
  }
  assert.deepEqual(inferSource(observe(5), MODEL), inferSource(observe(5), MODEL));
});

test("seeds agree on a town's early magnitude, also when they start from an outdated posterior", () => {
  const town = (magnitude: number): Observation[] =>
    observe(magnitude, { untilS: 1.5, scale: 0.05 }).map((one) => ({ ...one, onsets: one.onsets.slice(0, 1) }));
  const outdated = inferSource(town(4), MODEL).points.filter((_, index) => index % 8 === 0);
  const medians = [0, 1, 2].flatMap((seed) =>
    [undefined, outdated].map((earlier) =>
      quantileOf(inferSource(town(5), MODEL, { seed, earlier }).sources, 0.5, ({ magnitude }) => magnitude),
    ),
  );
  const range = Math.max(...medians) - Math.min(...medians);
  assert.ok(range > 0 && range <= 0.2, medians.join(', '));
});

test('one second of the P wave shows no more than M5.6, and a few seconds all of an M6.5', () => {
  const source = { x: 0, y: 0, depthM: 6400, timeS: -1, magnitude: 6.5, east: 0, north: 1, aheadM: 0, behindM: 0 };
  const reached = [1, 2, 3].map((untilS) => grownUntil(source, MODEL, untilS).magnitude.toFixed(1));
  assert.deepEqual(reached, ['5.6', '6.2', '6.5']);
});

test('a source in a subducting plate is found below the depths of the rule', () => {
  const depthM = median(observe(6, { depthM: 100_000 }), 'depthM');
  assert.ok(Math.abs(depthM - 100_000) <= 15_000, `${depthM} m`);
});

test('one station that is wrong by any factor adds at most 0.4', () => {
  for (const gain of [3, 30, 10_000]) {
    const [first, ...others] = observe(5).slice(0, 4);
    const { acceleration, displacement } = first?.peak ?? assert.fail();
    const peak = { acceleration: gain * acceleration, velocity: 0, displacement: gain * displacement };
    const estimate = median([{ ...(first ?? assert.fail()), peak }, ...others]);
    assert.ok(estimate <= 5.4, `M${estimate} with ${gain} times too much`);
  }
});

test('clipped peaks do not lower the magnitude, but still rule out a small one', () => {
  const clipped = (isLowerBound: true | undefined, gain: number): Observation[] =>
    observe(6.5).map(({ peak = assert.fail(), ...one }, index) =>
      index > 2
        ? { ...one, peak }
        : {
            ...one,
            isLowerBound,
            peak: { ...peak, acceleration: gain * peak.acceleration, displacement: gain * peak.displacement },
          },
    );
  const [believed, bounded, raised] = [clipped(undefined, 0.1), clipped(true, 0.1), clipped(true, 5)].map((each) =>
    median(each),
  );
  assert.ok(
    believed && bounded && raised && believed < 6 && Math.abs(bounded - 6.5) <= 0.3 && raised > bounded + 0.2,
    `${believed}, ${bounded}, ${raised}`,
  );
});

test('displacement that is only sensor noise does not make a small earthquake large', () => {
  const noisy = observe(4).map((one) => ({
    ...one,
    peak: one.peak && { ...one.peak, displacement: 0.001 },
    background: { ...one.background, displacement: 0.0009 },
  }));
  assert.ok(median(noisy) <= 4.55, `M${median(noisy)}`);
});

test('onsets that no source explains have odds below one', () => {
  const scattered = observe(3)
    .slice(0, 3)
    .map((one, index) => ({
      ...one,
      peak: { acceleration: 0.03, velocity: 0, displacement: 1e-6 },
      onsets: [{ timeS: 20 * index, kind: 'first', otherRate: 1e-4 } as const],
    }));
  assert.ok(inferSource(scattered, MODEL).logOdds < 0);
  assert.ok(inferSource(observe(5).slice(0, 3), MODEL).logOdds > 0);
});
