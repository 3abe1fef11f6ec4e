import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import { QuakeSchedule } from '../../../firmware-sim/ground-motion/quake-schedule.ts';
import {
  waveArrivalMs,
  P_SPEED_KM_S,
  peakAccelerationMs2,
  S_SPEED_KM_S,
  groundAccelerationAt,
  type SensorSite,
} from '../../../firmware-sim/ground-motion/shaking.ts';
import { placeScenarioFleet } from '../../../firmware-sim/fleet/place-scenario-fleet.ts';
import { createQuakeScenario } from '../../../firmware-sim/scenarios/quake.ts';

const quake = { originMs: 1_734_567_890_000, lat: 16.85, lon: -99.88, depthKm: 10, magnitude: 5.5, seed: 7 };
const siteAt = (index: number, northKm: number): SensorSite => ({
  index,
  position: { lat: 16.85 + northKm / 111.2, lon: -99.88 },
});

function peakBetween(site: SensorSite, fromMs: number, toMs: number): number {
  let peak = 0;
  for (let ms = fromMs; ms < toMs; ms += 10) {
    peak = Math.max(peak, ...groundAccelerationAt(site, quake, ms * 1000).map(Math.abs));
  }
  return peak;
}

test('the waves need the straight distance to the hypocentre over their speed', () => {
  const site = siteAt(0, 30);
  const distanceKm = Math.hypot(30, 10);
  assert.ok(Math.abs(hypocentralDistanceKm(site.position, quake) - distanceKm) < 0.1);
  assert.equal(waveArrivalMs(42, quake, P_SPEED_KM_S) - quake.originMs, 7000);
  assert.equal(waveArrivalMs(42, quake, S_SPEED_KM_S) - quake.originMs, 12_000);
});

test('nothing moves before the P wave, little before the S wave, everything after it', () => {
  const site = siteAt(0, 20);
  const distanceKm = hypocentralDistanceKm(site.position, quake);
  const [pMs, sMs] = [waveArrivalMs(distanceKm, quake, P_SPEED_KM_S), waveArrivalMs(distanceKm, quake, S_SPEED_KM_S)];
  assert.equal(peakBetween(site, quake.originMs - 5000, pMs), 0);
  const p = peakBetween(site, pMs + 1, sMs);
  const s = peakBetween(site, sMs, sMs + 10_000);
  assert.ok(p > 0.1 * s && p < 0.7 * s, `P ${p}, S ${s}`);
});

test('the shaking dies away', () => {
  const site = siteAt(0, 20);
  assert.ok(peakBetween(site, quake.originMs + 60_000, quake.originMs + 61_000) < 0.005);
});

/** Geometric mean over 24 sites at one distance. */
function typical(northKm: number, measure: (site: SensorSite) => number): number {
  const logs = Array.from({ length: 24 }, (_, index) => Math.log(measure(siteAt(index, northKm + index / 100))));
  return Math.exp(logs.reduce((sum, value) => sum + value) / logs.length);
}

/** Root-mean-square Fourier amplitude of x in a band around a frequency. */
function spectrumAt(site: SensorSite, magnitude: number, hertz: number): number {
  const source = { ...quake, magnitude };
  const series = Array.from(
    { length: 2000 },
    (_, i) => groundAccelerationAt(site, source, quake.originMs * 1000 + i * 20_000)[0],
  );
  const amplitudes = [0.8, 0.9, 1, 1.1, 1.2].map((factor) => {
    const step = 2 * Math.PI * factor * hertz * 0.02;
    const project = (wave: (radians: number) => number) => series.reduce((sum, x, i) => sum + x * wave(step * i), 0);
    return Math.hypot(project(Math.cos), project(Math.sin));
  });
  return Math.hypot(...amplitudes);
}

test('peak acceleration grows with magnitude and falls with distance', () => {
  const peak = (magnitude: number, km: number) =>
    typical(km, (site) => peakAccelerationMs2(site, { ...quake, magnitude }));
  const [small, medium, large, distant] = [peak(4, 30), peak(5, 30), peak(7, 30), peak(7, 200)];
  assert.ok(medium > 0.1 && medium < 0.4, `M5 at 30 km: ${medium} m/s2`);
  assert.ok(small < medium / 2 && large > 4 * medium && distant < large / 8, [small, medium, large, distant].join(' '));
});

test('a larger earthquake gains far more at long periods than at short ones', () => {
  const growth = (hertz: number) => typical(20, (site) => spectrumAt(site, 7, hertz) / spectrumAt(site, 5, hertz));
  const [slow, fast] = [growth(0.3), growth(8)];
  assert.ok(fast > 5 && fast < 15 && slow > 8 * fast, `0.3 Hz: ${slow}, 8 Hz: ${fast}`);
});

test('a waveform depends on the seed, not on the order in which it is read', () => {
  const timesUs = [5, 9, 20].map((seconds) => (quake.originMs + seconds * 1000) * 1000);
  const read = (seed: number, times: readonly number[]) => {
    const [site, source] = [siteAt(0, 20), { ...quake, seed }];
    return times.map((timeUs) => groundAccelerationAt(site, source, timeUs));
  };
  assert.deepEqual(read(1, timesUs.toReversed()).toReversed(), read(1, timesUs));
  assert.notDeepEqual(read(2, timesUs), read(1, timesUs));
});

test('a quake of the scenario brings many devices above 0.3 m/s2 and near ones above 0.5, as sampled', () => {
  for (let seed = 1; seed <= 8; seed += 1) {
    const sites = placeScenarioFleet(50, seed).map(({ lat, lon }, index) => ({
      index,
      position: { lat, lon },
      sampleUs: 100_000,
    }));
    const options = { seed, firstMs: 1_734_567_890_000, everyMs: 0, sites: sites.map(({ position }) => position) };
    const scenario = createQuakeScenario(options);
    const peaks = sites.map((site) => {
      const samples = Array.from({ length: 400 }, (_, i) => options.firstMs * 1000 + i * 100_000);
      return Math.max(...samples.flatMap((timeUs) => scenario.accelerationAt(site, timeUs).map(Math.abs)));
    });
    assert.ok(peaks.filter((peak) => peak > 0.3).length >= 5, `seed ${seed}: ${peaks.join(' ')}`);
    assert.ok(peaks.some((peak) => peak > 0.5));
  }
});

test('the noise is the same for the same seed, and about 0.005 m/s2', () => {
  const values = Array.from({ length: 3000 }, (_, i) =>
    sensorNoiseAt(1, 4, 1_734_567_890_000_000 + i * 100_000),
  ).flat();
  const rms = Math.sqrt(values.reduce((sum, value) => sum + value * value, 0) / values.length);
  assert.ok(rms > 0.0045 && rms < 0.0055, String(rms));
  assert.deepEqual(sensorNoiseAt(1, 4, 1_734_567_890_000_000), sensorNoiseAt(1, 4, 1_734_567_890_000_000));
  assert.notDeepEqual(sensorNoiseAt(2, 4, 1_734_567_890_000_000), sensorNoiseAt(1, 4, 1_734_567_890_000_000));
});

test('quakes come at their times, one or again and again', () => {
  const sites = [{ lat: 16.85, lon: -99.88 }];
  const many = new QuakeSchedule({ seed: 1, firstMs: 1_000_000, everyMs: 60_000, sites });
  assert.deepEqual(
    many.until(1_000_000 + 125_000).map(({ originMs }) => originMs),
    [1_000_000, 1_060_000, 1_120_000],
  );
  assert.deepEqual(many.shakingAt(999_999), []);
  assert.equal(many.shakingAt(1_000_000 + 601_000).length, 2);
  const once = new QuakeSchedule({ seed: 1, firstMs: 1_000_000, everyMs: 0, sites });
  assert.equal(once.until(1e12).length, 1);
  assert.equal(once.shakingAt(1e12).length, 0);
});
