import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { offsetFrom, type OffsetKm } from './flat-earth.ts';
import { AXES, GAL_PER_M_S2, ORIGIN_S, type Shock } from './shock.ts';

export interface SimulatedShock {
  readonly seed: number;
  readonly sites: readonly OffsetKm[];
  readonly magnitude: number;
  readonly at: OffsetKm;
  readonly depthKm?: number;
}

const CENTRE = { lat: 47, lon: 19 };
const DEFAULT_DEPTH_KM = 10;
const RATE_HZ = 50;
const FROM_S = -20;
const UNTIL_S = 150;
const NOISE_M_S2 = 0.002;

export function simulateShock({ seed, sites, magnitude, at, depthKm = DEFAULT_DEPTH_KM }: SimulatedShock): Shock {
  const hypocentre = { ...offsetFrom(CENTRE, at), depthKm, magnitude };
  const quake = { ...hypocentre, originMs: ORIGIN_S * 1000, seed };
  const traces = sites.map((offset, index) => {
    const site = { index, position: offsetFrom(CENTRE, offset) };
    const samples = Array.from({ length: (UNTIL_S - FROM_S) * RATE_HZ }, (_, sample) => {
      const timeUs = (ORIGIN_S + FROM_S) * 1e6 + (sample * 1e6) / RATE_HZ;
      return {
        ground: groundAccelerationAt(site, quake, timeUs),
        noise: sensorNoiseAt(seed, index, timeUs, NOISE_M_S2),
      };
    });
    const axes = AXES.map((axis) =>
      Float32Array.from(samples, ({ ground, noise }) => GAL_PER_M_S2 * (ground[axis] + noise[axis])),
    );
    return [`s${index}`, { ...site.position, rateHz: RATE_HZ, fromS: FROM_S, axes }] as const;
  });
  return { ...hypocentre, traces: new Map(traces) };
}
