import { encodeSenml } from '../../../firmware-sim/envelope/encode-senml.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt, type SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack, type AccelerationSample, type Vector3 } from '../../../firmware-sim/pack.ts';
import { siteOffsetKm, offsetPosition, SITES_PER_NETWORK } from './sensor-networks.ts';

export const SAMPLES_PER_PACK = 31;
export const READINGS_PER_PACK = 3 * SAMPLES_PER_PACK;
/** Duration of an earthquake's shaking; only noise follows. */
export const SHAKING_DURATION_S = 20;
const CALM_PACKS = 64;
const STEPS_PER_MS2 = 100_000;
const SEED = 1;
/** Arbitrary: only the time since the origin matters. */
const ORIGIN_MS = 1e12;
const MIDDLE = { lat: 0, lon: 0 };
const QUAKE: Quake = {
  originMs: ORIGIN_MS,
  ...offsetPosition(MIDDLE, [3, -2]),
  depthKm: 10,
  magnitude: 5.5,
  seed: SEED,
};

/** The pack prefix up to the base time; the remainder is identical for all devices. */
const BEFORE_REST = '[{"bn":":","bt":0';

/**
 * One-second accelerometer packs. All networks and their earthquakes are identical, so everything except the device id
 * and base time is encoded once.
 */
export class AccelerometerPayloads {
  readonly #calm: readonly Buffer[];
  /** Encoded packs by site and by seconds since the earthquake. */
  readonly #shaking: readonly (readonly Buffer[])[];

  constructor() {
    this.#calm = Array.from({ length: CALM_PACKS }, (_, index) => encodeRest(index, 0, () => [0, 0, 0]));
    this.#shaking = Array.from({ length: SITES_PER_NETWORK }, (_, index) => {
      const site: SensorSite = { index, position: offsetPosition(MIDDLE, siteOffsetKm(index)), sampleUs: offsetUs(1) };
      return Array.from({ length: SHAKING_DURATION_S }, (__, second) =>
        encodeRest(index, second, (sinceS) =>
          groundAccelerationAt(site, QUAKE, ORIGIN_MS * 1000 + 1e6 * (sinceS + index / SITES_PER_NETWORK)),
        ),
      );
    });
  }

  /**
   * @param endUs time of the last sample, in Unix microseconds
   * @param sinceS integer seconds since the network's last earthquake; Infinity if there was none
   */
  encode(deviceId: string, endUs: number, { site, sinceS }: { readonly site: number; readonly sinceS: number }) {
    const startUs = endUs - offsetUs(SAMPLES_PER_PACK - 1);
    const rest = this.#shaking[site]?.[sinceS] ?? this.#calm[Math.floor(endUs / 1e6 + 7 * site) % CALM_PACKS];
    return Buffer.concat([Buffer.from(`[{"bn":"${deviceId}:","bt":${startUs / 1e6}`), rest ?? Buffer.alloc(0)]);
  }
}

/** A sample's time offset from the pack's first sample. */
function offsetUs(sample: number): number {
  return Math.round((sample * 1e6) / SAMPLES_PER_PACK);
}

/** @param motionAt ground motion by seconds since the origin, excluding the site's phase offset */
function encodeRest(noise: number, second: number, motionAt: (sinceS: number) => Vector3): Buffer {
  const samples = Array.from({ length: SAMPLES_PER_PACK }, (_, index): AccelerationSample => {
    const timeUs = offsetUs(index);
    const sinceS = second + (timeUs - offsetUs(SAMPLES_PER_PACK - 1)) / 1e6;
    const [nx, ny, nz] = sensorNoiseAt(SEED, noise, second * 1e6 + timeUs);
    const [x, y, z] = motionAt(sinceS);
    return { timeUs, acceleration: [quantise(nx + x), quantise(ny + y), quantise(nz + z)] };
  });
  const text = Buffer.from(encodeSenml(createAccelerationPack('', samples))).toString();
  if (!text.startsWith(BEFORE_REST)) throw new Error('a pack begins with its base name and base time');
  return Buffer.from(text.slice(BEFORE_REST.length));
}

function quantise(value: number): number {
  return Math.round(value * STEPS_PER_MS2) / STEPS_PER_MS2;
}
