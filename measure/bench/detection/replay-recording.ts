import {
  DetectionReplay,
  type ReplayDevice,
  type ReplayTransition,
} from '../../../core/detection/engine/detection-replay.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { createAccelerationPack } from '../../../firmware-sim/pack.ts';
import { readRecording, type RecordedSecond } from '../../../firmware-sim/replay/recording.ts';
import { ReplayClock } from '../../../firmware-sim/replay/replay-clock.ts';
import { readRules } from '../../../cli/rules-file.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { BenchContext } from '../bench.ts';
import { findDatasets, readRecordedDataset, type RecordedQuake } from './network-folder.ts';

/** An alert matches a quake only if its event lies within this time and distance of the origin, however late it is raised. */
export const MATCH_WINDOW = { withinS: 60, withinM: 200_000 };
export const EARTHQUAKE_RULES_PATH = 'deploy/rules/earthquake.json';
const DEVICES_NEEDED = 3;

/** The messages of all devices, in order of arrival. */
export type Recording = readonly RecordedSecond[];

export const loadBenchRules = ({ rules = EARTHQUAKE_RULES_PATH }: BenchContext) => readRules(rules);

/** Reads the recordings of `--data` and the rules of `--rules`. */
export function readRecordingsAndRules(context: BenchContext) {
  const { data } = context;
  if (data === undefined) throw new CommandFailure('Name the folder of the recordings: --data <folder>');
  return { ...readRecordedDataset(data), rules: loadBenchRules(context) };
}

/** The same for a folder that may hold several networks: each recording with its devices. */
export function listRecordings(context: BenchContext) {
  return (context.data === undefined ? [undefined] : findDatasets(context.data))
    .map((data) => readRecordingsAndRules({ ...context, data }))
    .flatMap(({ quakes, ...dataset }) => quakes.map((quake) => ({ quake, ...dataset })));
}

export async function loadRecording({ path }: Pick<RecordedQuake, 'path'>): Promise<Recording> {
  const recording: RecordedSecond[] = [];
  for await (const second of readRecording(path)) recording.push(second);
  return recording;
}

/** Runs the rules over a recording in virtual time, driven by the recorded arrival times. */
export function replayRecording(
  recording: Recording,
  devices: readonly ReplayDevice[],
  rules: readonly Rule[],
): readonly ReplayTransition[] {
  const run = new DetectionReplay(rules, devices);
  const asRecorded = new ReplayClock({ originS: 0, startUs: 0, speed: 1 });
  const transitions: ReplayTransition[] = [];
  for (const second of recording) {
    const { metrics, readings, unit } = createAccelerationPack(second.device_id, asRecorded.samplesOf(second));
    transitions.push(
      ...run.receive({
        device: second.device_id,
        arrivedUs: Math.round(second.cloud_t * 1e6),
        readings: readings.map(([index, timeUs, value]) => ({
          device: second.device_id,
          metric: metrics[index] ?? '',
          timeUs,
          value,
          unit,
        })),
      }),
    );
  }
  return transitions;
}

/** Trigger time of the third device, by its own clock; undefined if fewer than three triggered. */
export function thirdDeviceTriggerUs(
  transitions: readonly ReplayTransition[],
  { originUs }: RecordedQuake,
): number | undefined {
  const firstOf = new Map<string, number>();
  for (const decided of transitions) {
    if (decided.of !== 'device') continue;
    const { device, transition } = decided;
    if (transition.kind !== 'raised' || transition.atUs < originUs || firstOf.has(device)) continue;
    firstOf.set(device, transition.atUs);
  }
  return [...firstOf.values()].sort((a, b) => a - b)[DEVICES_NEEDED - 1];
}
