import { encodeSenml } from '../../../firmware-sim/envelope/encode-senml.ts';
import { noiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import { shakingAt, type SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack, type Sample, type Vector } from '../../../firmware-sim/pack.ts';
import { offsetKmOf, placeAt, SITES_PER_NETWORK } from './sensor-networks.ts';

export const SAMPLES_PER_PACK = 31;
export const READINGS_PER_PACK = 3 * SAMPLES_PER_PACK;
/** After this long nothing is left of an earthquake but noise. */
export const SHAKES_S = 20;
const CALM_PACKS = 64;
const STEPS_PER_MS2 = 100_000;
const SEED = 1;
/** Any time will do: what counts is the time since. */
const ORIGIN_MS = 1e12;
const MIDDLE = { lat: 0, lon: 0 };
const QUAKE: Quake = { originMs: ORIGIN_MS, ...placeAt(MIDDLE, [3, -2]), depthKm: 10, magnitude: 5.5, seed: SEED };

/** What a pack starts with, up to the time of its first sample; the rest is the same for all devices. */
const BEFORE_REST = '[{"bn":":","bt":0';

/**
 * What accelerometers measure in a second, as they send it. All networks are alike, and so are their earthquakes, so that
 * everything but the name of the device and the time is encoded once.
 */
export class MotionPacks {
  readonly #calm: readonly Buffer[];
  /** By site, and seconds since the earthquake. */
  readonly #shaking: readonly (readonly Buffer[])[];

  constructor() {
    this.#calm = Array.from({ length: CALM_PACKS }, (_, index) => encodeRest(index, 0, () => [0, 0, 0]));
    this.#shaking = Array.from({ length: SITES_PER_NETWORK }, (_, index) => {
      const site: SensorSite = { index, position: placeAt(MIDDLE, offsetKmOf(index)), sampleUs: offsetUs(1) };
      return Array.from({ length: SHAKES_S }, (__, second) =>
        encodeRest(index, second, (sinceS) =>
          shakingAt(site, QUAKE, ORIGIN_MS * 1000 + 1e6 * (sinceS + index / SITES_PER_NETWORK)),
        ),
      );
    });
  }

  /**
   * @param endUs   time of the last sample, Unix microseconds
   * @param sinceS  whole seconds since the last earthquake of the network; Infinity for none
   */
  encode(deviceId: string, endUs: number, { site, sinceS }: { readonly site: number; readonly sinceS: number }) {
    const startUs = endUs - offsetUs(SAMPLES_PER_PACK - 1);
    const rest = this.#shaking[site]?.[sinceS] ?? this.#calm[Math.floor(endUs / 1e6 + 7 * site) % CALM_PACKS];
    return Buffer.concat([Buffer.from(`[{"bn":"${deviceId}:","bt":${startUs / 1e6}`), rest ?? Buffer.alloc(0)]);
  }
}

/** Of a sample after the first one. */
function offsetUs(sample: number): number {
  return Math.round((sample * 1e6) / SAMPLES_PER_PACK);
}

/** @param motionAt seconds since the origin of the earthquake, without those that a site is behind */
function encodeRest(noise: number, second: number, motionAt: (sinceS: number) => Vector): Buffer {
  const samples = Array.from({ length: SAMPLES_PER_PACK }, (_, index): Sample => {
    const timeUs = offsetUs(index);
    const sinceS = second + (timeUs - offsetUs(SAMPLES_PER_PACK - 1)) / 1e6;
    const [nx, ny, nz] = noiseAt(SEED, noise, second * 1e6 + timeUs);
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
