/** Turns a recording into evenly sampled traces, which can be added to each other. */
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { median, sum } from '../../../testbed/report/statistics.ts';
import type { RecordedQuake } from '../detection/network-folder.ts';
import { loadRecording, type Recording } from '../detection/replay-recording.ts';
import { LEAD_S, type Shock, type Trace } from './shock.ts';

/** A device whose clock differs more from the server's is timed by the server's. */
const MAX_CLOCK_ERROR_S = 5;
/** An axis' offset is the mean of its first seconds. */
const OFFSET_WINDOW_S = 10;
/** Jitter leaves gaps of up to this many samples, which repeat the last value. Longer gaps are silent. */
const MAX_HELD_SAMPLES = 3;

export async function loadShock(quake: RecordedQuake, devices: readonly ReplayDevice[]): Promise<Shock> {
  const byDevice = Map.groupBy(await loadRecording(quake), ({ device_id: device }) => device);
  const traces = [...byDevice].flatMap(([id, messages]) => {
    const position = devices.find(({ device }) => device === id)?.position;
    const trace = traceOf(messages, quake.originUs / 1e6);
    return position && trace ? [[id, { ...position, ...trace }] as const] : [];
  });
  const { lat, lon, depthM, magnitude } = quake;
  return { lat, lon, depthKm: depthM / 1000, magnitude, traces: new Map(traces) };
}

function traceOf(unsorted: Recording, originS: number): Trace | undefined {
  const messages = unsorted.toSorted((a, b) => a.device_t - b.device_t);
  const first = messages[0];
  const last = messages.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const behindS = median(messages.map((message) => message.cloud_t - message.device_t));
  const zeroS = Math.abs(behindS) > MAX_CLOCK_ERROR_S ? originS - behindS : originS;
  const rateHz = first.sr;
  const fromS = Math.max(-LEAD_S, first.device_t - zeroS);
  const indexAt = (deviceS: number): number => Math.round((deviceS - zeroS - fromS) * rateHz);
  const axes = (['x', 'y', 'z'] as const).map((axis) => {
    const samples = new Float32Array(Math.max(0, indexAt(last.device_t))).fill(NaN);
    for (const { [axis]: values, device_t: lastS } of messages) {
      const start = indexAt(lastS) - values.length + 1;
      // A typed array ignores the samples that fall outside it.
      for (const [index, value] of values.entries()) samples[start + index] = value;
    }
    return withoutOffsetAndGaps(samples, rateHz);
  });
  return { rateHz, fromS, axes };
}

/** @param samples NaN where one is missing */
function withoutOffsetAndGaps(samples: Float32Array, rateHz: number): Float32Array {
  const early = samples.subarray(0, OFFSET_WINDOW_S * rateHz).filter((value) => !Number.isNaN(value));
  const offset = sum(early) / Math.max(1, early.length);
  let missing = 0;
  let held = 0;
  return samples.map((value) => {
    missing = Number.isNaN(value) ? missing + 1 : 0;
    if (missing === 0) held = value - offset;
    return missing <= MAX_HELD_SAMPLES ? held : 0;
  });
}
