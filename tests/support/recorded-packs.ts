import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import type { RecordedSecond } from '../../firmware-sim/replay/recording.ts';

/** One folder per network. Where they are missing, unit tests of them are skipped, and journeys use `findRecording`. */
export const RECORDINGS = join('..', 'shared', 'data');
const GAL_PER_MS2 = 100;

/** The messages of a recording in the order of their arrival, with the three axes of each sample together. */
export async function* recordedPacks(path: string): AsyncGenerator<ReplayPack> {
  // Not `readRecording`, whose validation costs more than the tests that use these packs.
  const lines = gunzipSync(await readFile(path))
    .toString('latin1')
    .trimEnd()
    .split('\n');
  for (const line of lines) {
    const {
      device_id: device,
      device_t: lastS,
      cloud_t: arrivedS,
      sr: rate,
      x,
      y,
      z,
    } = JSON.parse(line) as RecordedSecond;
    const readings = [];
    for (let index = 0; index < x.length; index += 1) {
      const timeUs = Math.round(lastS * 1e6) - Math.round(((x.length - 1 - index) * 1e6) / rate);
      readings.push(
        { device, metric: 'acc_x', timeUs, value: (x[index] ?? 0) / GAL_PER_MS2 },
        { device, metric: 'acc_y', timeUs, value: (y[index] ?? 0) / GAL_PER_MS2 },
        { device, metric: 'acc_z', timeUs, value: (z[index] ?? 0) / GAL_PER_MS2 },
      );
    }
    yield { device, arrivedUs: Math.round(arrivedS * 1e6), readings };
  }
}
