import { encodeSenml } from '../../../firmware-sim/envelope/encode-senml.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack, type AccelerationSample, type Vector3 } from '../../../firmware-sim/pack.ts';
import { siteOffsetKm, offsetPosition, SITES_PER_NETWORK } from '../path/sensor-networks.ts';

const RATE_HZ = 100;
const STEP_US = 1e6 / RATE_HZ;
export const SAMPLES_PER_MESSAGE = 3 * RATE_HZ;
/** Duration of the earthquake, from its origin. The P wave reaches every site within 5 s, and the S wave within 8 s. */
export const QUAKE_DURATION_S = 12;

const GRAVITY_MS2 = 9.80665;
/** ADXL355: 22.5 µg/√Hz, behind a low-pass filter at a quarter of the sample rate. */
const NOISE_MS2 = 22.5e-6 * GRAVITY_MS2 * Math.sqrt(RATE_HZ / 4);
/** Four decimals: a step is a tenth of the noise. A fifth is finer than the sensor's counts, and costs 0.4 bytes. */
const STEPS_PER_MS2 = 10_000;
/** A prime above the rule's 20 s baseline, so that a sensor's noise does not repeat within it. */
const QUIET_MESSAGES = 127;
const SEED = 1;
const CENTRE = { lat: 0, lon: 0 };
const QUAKE: Quake = { originMs: 1e12, ...offsetPosition(CENTRE, [3, -2]), depthKm: 10, magnitude: 6, seed: SEED };
const EMPTY_PREFIX = '[{"bn":":","bt":0';

/** A message body in two parts, because sensors share the second one. */
export interface MessageBody {
  readonly prefix: string;
  readonly records: Buffer;
}

/** One-second SenML JSON messages of a three-axis accelerometer, with one record per sample and axis. */
export class WaveformMessages {
  readonly #quiet = Array.from({ length: QUIET_MESSAGES }, (_, index) => encodeRecords(index, () => [0, 0, 0]));
  /** By site, then by second since the origin. All networks have the same earthquake. */
  readonly #shaking = Array.from({ length: SITES_PER_NETWORK }, (_, index) => {
    const site = { index, position: offsetPosition(CENTRE, siteOffsetKm(index)), sampleUs: STEP_US };
    return Array.from({ length: QUAKE_DURATION_S }, (__, second) => {
      const startUs = QUAKE.originMs * 1000 + 1e6 * (second - 1 + index / SITES_PER_NETWORK) + STEP_US;
      return encodeRecords(index * QUAKE_DURATION_S + second, (offsetUs) =>
        groundAccelerationAt(site, QUAKE, startUs + offsetUs),
      );
    });
  });

  /**
   * @param sensor index of the sensor in the fleet
   * @param endUs time of the last sample, in Unix microseconds
   * @param quakeS whole seconds since the earthquake's origin; negative before it
   */
  bodyOf(deviceId: string, sensor: number, endUs: number, quakeS: number): MessageBody {
    const records =
      this.#shaking[sensor % SITES_PER_NETWORK]?.[quakeS] ??
      this.#quiet[(Math.floor(endUs / 1e6) + 7 * sensor) % QUIET_MESSAGES];
    if (records === undefined) throw new Error(`no message for sensor ${sensor} at ${endUs}`);
    return { prefix: `[{"bn":"${deviceId}:","bt":${(endUs - (RATE_HZ - 1) * STEP_US) / 1e6}`, records };
  }
}

function encodeRecords(noise: number, motionAt: (offsetUs: number) => Vector3): Buffer {
  const samples = Array.from({ length: RATE_HZ }, (_, index): AccelerationSample => {
    const timeUs = index * STEP_US;
    const [nx, ny, nz] = sensorNoiseAt(SEED, noise, timeUs, NOISE_MS2);
    const [x, y, z] = motionAt(timeUs);
    return { timeUs, acceleration: [quantise(nx + x), quantise(ny + y), quantise(GRAVITY_MS2 + nz + z)] };
  });
  const text = Buffer.from(encodeSenml(createAccelerationPack('', samples))).toString();
  if (!text.startsWith(EMPTY_PREFIX)) throw new Error('a pack must begin with its base name and base time');
  return Buffer.from(text.slice(EMPTY_PREFIX.length));
}

function quantise(value: number): number {
  return Math.round(value * STEPS_PER_MS2) / STEPS_PER_MS2;
}
