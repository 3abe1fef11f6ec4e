import type { Rule } from '../../../core/detection/rules/rule.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import type { BenchContext } from '../bench.ts';
import type { NamedPlace } from './places.ts';
import { replayRecording } from './replay-recording.ts';
import { formatRecordingScore, scoreRecording } from './score-recording.ts';
import type { EarthquakeCase } from './simulate-recording.ts';

interface ScoredCase extends EarthquakeCase {
  /** How the recording was changed. */
  readonly variant?: string;
  readonly places?: readonly NamedPlace[];
}

/** Replays a recorded or simulated earthquake, and prints its score as progress. */
export async function scoreCase(earthquake: ScoredCase, rules: readonly Rule[], { progress, stop }: BenchContext) {
  const { quake, recording, devices, variant, places } = earthquake;
  await yieldOrStop(stop);
  const transitions = replayRecording(recording, devices, rules);
  const score = scoreRecording(quake, transitions, devices, places);
  const name = variant === undefined ? quake.recording : `${quake.recording} ${variant}`;
  progress(`${name}: ${formatRecordingScore(score)}`);
  return { devices, transitions, score };
}
