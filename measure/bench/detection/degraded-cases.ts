import type { RunDevice } from '../../../core/detection/engine/detection-run.ts';
import { distanceM } from '../../../core/geo/position.ts';
import type { RecordedQuake } from './network-folder.ts';
import type { Recording } from './replay-recording.ts';
import {
  devicesOf,
  restartedAt,
  withKnock,
  withNoise,
  withoutDevice,
  withRecordingAdded,
  withTippedDevice,
  withWrongUnit,
} from './transform-recording.ts';

const MPU_6050_NOISE_GAL = 1.2;
const NOISE_SEEDS = [1, 2, 3];
const FORESHOCK = { gain: 0.02, earlierS: 20, withinM: 100_000 };
const OTHER_QUAKE_EARLIER_S = [20, 45];
const FAULT_BEFORE_ORIGIN_S = 8;
const S_WAVE_M_S = 3700;

export interface LoadedQuake {
  readonly quake: RecordedQuake;
  readonly recording: Recording;
}

export interface DegradedCase {
  readonly name: string;
  /** Includes the earthquakes that were mixed in. */
  readonly quake: RecordedQuake;
  /** Lazy, so that only one transformed copy is in memory. */
  readonly build: () => Recording;
}

/** Conditions under which a large earthquake must still be detected. */
export function listDegradedConditions(main: LoadedQuake, others: readonly LoadedQuake[]): DegradedCase[] {
  const { quake, recording } = main;
  const preceded = (label: string, earlier: LoadedQuake, earlierS: number, gain = 1): DegradedCase => {
    const shiftUs = quake.originUs - earlierS * 1e6 - earlier.quake.originUs;
    const mixedIn = [earlier.quake, ...earlier.quake.aftershocks].map((one) => ({
      ...one,
      originUs: one.originUs + shiftUs,
    }));
    return {
      name: `${label}, ${earlierS} s earlier`,
      quake: { ...quake, others: [...quake.others, ...mixedIn] },
      build: () => withRecordingAdded(recording, earlier.recording, shiftUs / 1e6, gain),
    };
  };
  return [
    ...devicesOf(recording).map((device) => ({
      name: `without ${device}`,
      quake,
      build: () => withoutDevice(recording, device),
    })),
    ...NOISE_SEEDS.map((seed) => ({
      name: `MPU-6050 noise, seed ${seed}`,
      quake,
      build: () => withNoise(recording, MPU_6050_NOISE_GAL, seed),
    })),
    preceded(`foreshock (itself at ${FORESHOCK.gain * 100} %)`, main, FORESHOCK.earlierS, FORESHOCK.gain),
    ...others.flatMap((other) => {
      const kind = distanceM(other.quake, quake) <= FORESHOCK.withinM ? 'foreshock' : 'distant earthquake';
      return OTHER_QUAKE_EARLIER_S.map((earlierS) => preceded(`${kind} (${other.quake.recording})`, other, earlierS));
    }),
    { name: 'restarted at the origin time', quake, build: () => restartedAt(recording, quake.originUs / 1e6) },
  ];
}

/** Faults injected into the devices nearest the epicentre, which have most weight, before and during the shaking. */
export function listSensorFaults({ quake, recording }: LoadedQuake, devices: readonly RunDevice[]): DegradedCase[] {
  const sending = new Set(devicesOf(recording));
  const byDistance = devices
    .flatMap(({ device, position }) =>
      position !== undefined && sending.has(device) ? [{ device, awayM: distanceM(quake, position) }] : [],
    )
    .sort((a, b) => a.awayM - b.awayM);
  const [nearest] = byDistance;
  if (nearest === undefined) return [];
  const pair = byDistance.slice(0, 2).map(({ device }) => device);
  const originS = quake.originUs / 1e6;
  const faultTimes = quake.expectsSilence
    ? { 'in the quiet': recording[recording.length >> 1]?.cloud_t ?? originS }
    : {
        'before the origin': originS - FAULT_BEFORE_ORIGIN_S,
        'in the S wave': originS + Math.hypot(nearest.awayM, quake.depthM) / S_WAVE_M_S,
      };
  return [
    ...Object.entries(faultTimes).flatMap(([when, atS]) => [
      { name: `${pair.join(' and ')} knocked ${when}`, quake, build: () => withKnock(recording, pair, atS) },
      {
        name: `${nearest.device} tipped over ${when}`,
        quake,
        build: () => withTippedDevice(recording, nearest.device, atS),
      },
    ]),
    { name: `${nearest.device} sends gal`, quake, build: () => withWrongUnit(recording, nearest.device) },
  ];
}
