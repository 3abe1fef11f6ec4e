/** Degrades a recording in memory. Accelerations are in gal and times in Unix seconds, as in the files. */
import { gaussianAt } from '../../../firmware-sim/random.ts';
import type { RecordedSecond } from '../../../firmware-sim/replay/recording.ts';
import { interpolatedQuantile } from '../../../testbed/report/statistics.ts';
import type { Recording } from './replay-recording.ts';

const AXES = ['x', 'y', 'z'] as const;
type Axis = (typeof AXES)[number];

const GRAVITY_GAL = 981;
const KNOCK = { peakGal: 300, hz: 11, decayS: 0.1 };
const TIPPING_S = 0.5;
/** A device clock that is further than this from the time of arrival is taken to be wrong. */
const TRUSTED_CLOCK_ERROR_S = 5;
/** A recording has a gap where its nearest sample is further away. */
const NEAREST_SAMPLE_WITHIN_S = 0.1;

export function withoutDevice(recording: Recording, device: string): Recording {
  return recording.filter(({ device_id: id }) => id !== device);
}

/** Drops all data before `timeS`, as after a restart, so that no baseline is warm. */
export function withoutDataBefore(recording: Recording, timeS: number): Recording {
  return recording.filter(({ cloud_t: arrivedS, x, sr }) => arrivedS - x.length / sr >= timeS);
}

export function withNoise(recording: Recording, rmsGal: number, seed: number): Recording {
  let sample = 0;
  return mapSamples(recording, recordedDeviceIds(recording), (gal) => gal + rmsGal * gaussianAt(seed, (sample += 1)));
}

export interface Accelerometer {
  /** One-sided noise density per axis, in µg/√Hz. */
  readonly noise: Readonly<Record<Axis, number>>;
  /** Resolution in µg. */
  readonly step: number;
}

/** Adds white noise of the sensor's density up to the Nyquist frequency, then rounds to its resolution. */
export function withAccelerometer(recording: Recording, { noise, step }: Accelerometer, seed: number): Recording {
  const galPerMicroG = GRAVITY_GAL / 1e6;
  const stepGal = step * galPerMicroG;
  let sample = 0;
  return recording.map((second) => {
    const measured = (axis: Axis): number[] => {
      const rmsGal = noise[axis] * Math.sqrt(second.sr / 2) * galPerMicroG;
      return second[axis].map(
        (gal) => Math.round((gal + rmsGal * gaussianAt(seed, (sample += 1))) / stepGal) * stepGal,
      );
    };
    return { ...second, x: measured('x'), y: measured('y'), z: measured('z') };
  });
}

/** The device sends gal and declares m/s2. */
export function withWrongUnit(recording: Recording, device: string): Recording {
  return mapSamples(recording, [device], (gal) => gal * 100);
}

/** Adds a simultaneous knock (a damped oscillation) to these devices. */
export function withKnock(recording: Recording, devices: readonly string[], atS: number): Recording {
  return mapSamples(recording, devices, (gal, timeS) => {
    const afterS = timeS - atS;
    if (afterS < 0) return gal;
    return gal + KNOCK.peakGal * Math.exp(-afterS / KNOCK.decayS) * Math.cos(2 * Math.PI * KNOCK.hz * afterS);
  });
}

/** The device falls on its side and stays there: gravity moves from one axis to another. */
export function withTippedDevice(recording: Recording, device: string, atS: number): Recording {
  return mapSamples(recording, [device], (gal, timeS, axis) => {
    const angle = (Math.PI / 2) * Math.min(1, Math.max(0, (timeS - atS) / TIPPING_S));
    return gal + GRAVITY_GAL * { x: Math.sin(angle), y: 0, z: Math.cos(angle) - 1 }[axis];
  });
}

/** Superimposes another recording of the same network, moved by `shiftS` and scaled by `gain`. */
export function withRecordingAdded(base: Recording, added: Recording, shiftS: number, gain = 1): Recording {
  const traces = new Map([...byDevice(added)].map(([device, seconds]) => [device, traceOf(seconds)]));
  const summed = mapSamples(
    base,
    [...traces.keys()],
    (gal, timeS, axis, device) => gal + gain * (traces.get(device)?.(timeS - shiftS, axis) ?? 0),
  );
  const inBase = new Set(recordedDeviceIds(base));
  const onlyAdded = added
    .filter(({ device_id: device }) => !inBase.has(device))
    .map((second) => ({ ...second, device_t: second.device_t + shiftS, cloud_t: second.cloud_t + shiftS }));
  const scaled = mapSamples(onlyAdded, recordedDeviceIds(onlyAdded), (gal) => gal * gain);
  return scaled.length === 0 ? summed : [...summed, ...scaled].sort((a, b) => a.cloud_t - b.cloud_t);
}

export function recordedDeviceIds(recording: Recording): string[] {
  return [...byDevice(recording).keys()].sort();
}

function byDevice(recording: Recording): Map<string, RecordedSecond[]> {
  return Map.groupBy(recording, ({ device_id: device }) => device);
}

/** @param change receives the true time of the sample, also where the device's clock is wrong */
function mapSamples(
  recording: Recording,
  devices: readonly string[],
  change: (gal: number, timeS: number, axis: Axis, device: string) => number,
): Recording {
  const all = byDevice(recording);
  const corrections = new Map(devices.map((device) => [device, clockCorrectionS(all.get(device) ?? [])]));
  return recording.map((second) => {
    const correctionS = corrections.get(second.device_id);
    if (correctionS === undefined) return second;
    const changed = (axis: Axis): number[] =>
      second[axis].map((gal, index) => change(gal, sampleTimeS(second, index) + correctionS, axis, second.device_id));
    return { ...second, x: changed('x'), y: changed('y'), z: changed('z') };
  });
}

function sampleTimeS({ device_t: lastS, x, sr }: RecordedSecond, index: number): number {
  return lastS - (x.length - 1 - index) / sr;
}

function clockCorrectionS(ofDevice: Recording): number {
  const behindS = interpolatedQuantile(
    ofDevice.map((second) => second.cloud_t - second.device_t),
    0.5,
  );
  return Math.abs(behindS) > TRUSTED_CLOCK_ERROR_S ? behindS : 0;
}

/** The nearest sample of one device, without its offset; 0 in gaps. Interpolation would damp high frequencies. */
function traceOf(ofDevice: Recording): (timeS: number, axis: Axis) => number {
  const seconds = ofDevice.toSorted((a, b) => a.device_t - b.device_t);
  const correctionS = clockCorrectionS(seconds);
  const offsetOf = (axis: Axis): number =>
    interpolatedQuantile(
      seconds.flatMap((second) => second[axis]),
      0.5,
    );
  const offsets = new Map(AXES.map((axis) => [axis, offsetOf(axis)]));
  return (trueS, axis) => {
    const timeS = trueS - correctionS;
    let [low, high] = [0, seconds.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((seconds[middle]?.device_t ?? 0) < timeS) low = middle + 1;
      else high = middle;
    }
    const second = seconds[low];
    if (second === undefined) return 0;
    const last = second.x.length - 1;
    const index = Math.min(last, Math.max(0, last - Math.round((second.device_t - timeS) * second.sr)));
    if (Math.abs(sampleTimeS(second, index) - timeS) > NEAREST_SAMPLE_WITHIN_S) return 0;
    return (second[axis][index] ?? 0) - (offsets.get(axis) ?? 0);
  };
}
