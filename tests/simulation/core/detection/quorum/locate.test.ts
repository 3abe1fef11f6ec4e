import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { warmUpEstimates } from '../../../../../core/detection/quorum/earthquake/warm-up.ts';
import { locate, onsetOf } from '../../../../../core/detection/quorum/locate.ts';
import { distanceM, type Position } from '../../../../../core/geo/position.ts';
import {
  arrivalUs,
  FAST_M_S,
  quakeRule,
  SLOW_M_S,
  square,
  START_US,
  type Source,
} from '../../../../support/wave-triggers.ts';

const DEVICES = square(8, 7);

function estimateOrigin(
  arrivals: readonly { position: Position; timeUs: number }[],
  silences: readonly { position: Position; heardUntilUs: number }[],
  changes = {},
) {
  const identity = (index: number) => ({ device: `dev-${index}`, site: null, owner: null });
  const records = arrivals.map(({ position, timeUs }, index) => ({
    ...identity(index),
    position,
    onsets: [onsetOf({ onsetUs: timeUs })],
  }));
  const network = { onlineStations: () => silences.map((silence, index) => ({ ...silence, ...identity(-1 - index) })) };
  const { position, timeUs } = arrivals[0] ?? assert.fail();
  return locate(quakeRule({ within_m: 60_000, ...changes }), { position, onsetUs: timeUs }, records, network, {})
    .origin;
}

/** In the inner part of the network. */
const anySource = fc.record({
  lat: fc.double({ min: 47.12, max: 47.33, noNaN: true }),
  lon: fc.double({ min: 19.2, max: 19.5, noNaN: true }),
  timeUs: fc.constant(START_US),
});

/** @param count of the first arrivals, with errors of clock and onset of 0.1 s */
function estimateFrom(source: Source, count: number, errorsS: readonly number[]) {
  const arrivals = DEVICES.map((device, index) => ({
    ...device,
    timeUs: arrivalUs(source, device.position) + Math.round((errorsS[index % errorsS.length] ?? 0) * 1e6),
  })).sort((a, b) => a.timeUs - b.timeUs);
  const lastUs = arrivals[count - 1]?.timeUs ?? 0;
  const silences = arrivals.slice(count).map(({ position }) => ({ position, heardUntilUs: lastUs }));
  return estimateOrigin(arrivals.slice(0, count), silences);
}

const errors = fc.array(fc.double({ min: -0.1, max: 0.1, noNaN: true }), { minLength: 12, maxLength: 12 });

for (const [count, withinM] of [
  [4, 9000],
  [8, 5000],
  [16, 4000],
] as const) {
  test(`${count} arrivals within a network tell the epicentre to ${withinM / 1000} km, and how sure that is`, async () => {
    await fc.assert(
      fc.property(anySource, errors, (source, errorsS) => {
        const origin = estimateFrom(source, count, errorsS);
        const offM = distanceM(origin.position, source);
        assert.ok(offM <= withinM, `${offM} m off, said to be ${origin.errorM} m`);
        assert.ok(offM <= 4 * origin.errorM, `${offM} m off, said to be ${origin.errorM} m`);
        assert.ok(Math.abs(origin.timeUs - source.timeUs) < 2e6, String(origin.timeUs - source.timeUs));
      }),
      { numRuns: 10, seed: 1 },
    );
  });
}

test('devices that are silent though the wave would have reached them speak against a place', () => {
  const line = DEVICES.slice(0, 8);
  const source: Source = { lat: 47.2, lon: line[4]?.position.lon ?? 0, timeUs: START_US };
  const arrivals = line.map((device) => ({ ...device, timeUs: arrivalUs(source, device.position) }));
  const lastUs = Math.max(...arrivals.map(({ timeUs }) => timeUs));
  const originWithSilenceAt = (lat: number) => {
    const positions = [-0.2, -0.1, 0, 0.1, 0.2].map((east) => ({ lat, lon: source.lon + east }));
    return estimateOrigin(
      arrivals,
      positions.map((position) => ({ position, heardUntilUs: lastUs + 10e6 })),
    );
  };
  // A line of devices cannot tell the source from its mirror image.
  const offM = distanceM(originWithSilenceAt(46.8).position, source);
  assert.ok(offM < 12_000, `${offM} m`);
  assert.ok(originWithSilenceAt(47.2).position.lat < 46.9);
});

test('one arrival has an origin near its device, and a large error', () => {
  const [device] = DEVICES;
  assert.ok(device !== undefined);
  const origin = estimateOrigin([{ position: device.position, timeUs: START_US }], []);
  assert.ok(distanceM(origin.position, device.position) < origin.errorM);
  assert.ok(origin.errorM > 10_000 && origin.timeUs < START_US);
});

test('devices that all stand in one place, on the ground, have an origin there', () => {
  const position = { lat: 47, lon: 19 };
  const arrivals = Array.from({ length: 4 }, () => ({ position, timeUs: START_US }));
  const wave = { fast_m_s: FAST_M_S, slow_m_s: SLOW_M_S, depths_m: [0] };
  const origin = estimateOrigin(arrivals, [{ position, heardUntilUs: START_US + 5e6 }], { wave });
  assert.ok(distanceM(origin.position, position) < 20_000 && Number.isFinite(origin.errorM));
});

test('any arrivals have a finite origin', async () => {
  const place = fc.record({
    lat: fc.double({ min: -89, max: 89, noNaN: true }),
    lon: fc.double({ min: -180, max: 180, noNaN: true }),
  });
  const heard = fc.tuple(place, fc.integer({ min: 0, max: 4e15 }));
  await fc.assert(
    fc.property(
      fc.array(heard, { minLength: 1, maxLength: 20 }),
      fc.array(heard, { maxLength: 30 }),
      (arrivals, silent) => {
        const origin = estimateOrigin(
          arrivals.map(([position, timeUs]) => ({ position, timeUs })),
          silent.map(([position, heardUntilUs]) => ({ position, heardUntilUs })),
        );
        const { position, timeUs, depthM, errorM } = origin;
        for (const value of [position.lat, position.lon, timeUs, depthM, errorM]) assert.ok(Number.isFinite(value));
      },
    ),
    { numRuns: 10, seed: 1 },
  );
});

test('peaks that have stopped growing right above a source do not show a great earthquake', () => {
  const at = (km: number) => ({ lat: 47 + km / 111.2, lon: 19 });
  const background = { acceleration: 0.003, velocity: 1e-4, displacement: 1e-5 };
  // An M6.5 after 18 s: distance in km, seconds to the onset and to the peak, and the peaks in m/s² and m.
  const stations = [
    ...[0, 1, -2, 2, -3, 3, -4, 4, 5, -5].map((km) => [km, 0.1, 4, 2.2, 0.018] as const),
    [-9, 1, 6.7, 1, 0.01],
    [31, 4, 11.8, 2.1, 0.021],
    [-49, 6.7, 15.4, 0.56, 0.005],
    [58, 8.7, 17.8, 0.53, 0.004],
  ] as const;
  const records = stations.map(([km, onsetS, peakS, acceleration, displacement]) => ({
    device: `dev-${km}`,
    site: null,
    owner: null,
    position: at(km),
    onsets: [onsetOf({ onsetUs: START_US + onsetS * 1e6 })],
    motion: {
      untilUs: START_US + 18e6,
      peakUs: START_US + peakS * 1e6,
      peak: { acceleration, velocity: 0.1, displacement },
      background,
    },
  }));
  const anchor = { position: at(0), onsetUs: START_US + 0.1e6 };
  const { soFar } = locate(quakeRule(), anchor, records, { onlineStations: () => [] }, {});
  const highest = Math.max(...soFar.sources.map(({ magnitude }) => magnitude));
  assert.ok(highest <= 7.3, `M${highest}`);
});

test('the imaginary earthquake that warms up the estimates can be estimated with any depths', () => {
  for (const depths of [[10_000], [10_000, 20_000, 35_000]]) {
    const wave = { fast_m_s: FAST_M_S, slow_m_s: SLOW_M_S, depths_m: depths };
    assert.doesNotThrow(() => warmUpEstimates(quakeRule({ wave })));
  }
});
