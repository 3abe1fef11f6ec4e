import { join } from 'node:path';
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import { readRecording } from '../../firmware-sim/replay/recording.ts';
import { ReplayClock } from '../../firmware-sim/replay/replay-clock.ts';

/** One folder per network. Tests that need them are skipped where they are missing. */
export const RECORDINGS = join('..', 'shared', 'data');
const AXES = ['acc_x', 'acc_y', 'acc_z'];

/** The messages of a recording in the order of their arrival, with the three axes of each sample together. */
export async function* recordedPacks(path: string): AsyncGenerator<ReplayPack> {
  const asRecorded = new ReplayClock({ originS: 0, startUs: 0, speed: 1 });
  for await (const second of readRecording(path)) {
    const device = second.device_id;
    const readings = [];
    for (const { timeUs, acceleration } of asRecorded.samplesOf(second)) {
      for (const [axis, metric] of AXES.entries())
        readings.push({ device, metric, timeUs, value: acceleration[axis] ?? 0 });
    }
    yield { device, arrivedUs: Math.round(second.cloud_t * 1e6), readings };
  }
}
