import { basename } from 'node:path';
import type { SampleSource, SampleCallback } from '../pack-source.ts';
import { abortableSleepUntil } from '../pause.ts';
import { readRecording } from './recording.ts';
import { recordedSendTimeS, ReplayClock } from './replay-clock.ts';
import type { RecordingMetadata } from './scan-recording.ts';

export interface ReplaySourceOptions {
  readonly path: string;
  readonly survey: RecordingMetadata;
  readonly recordedIds: readonly string[];
  /** Unix microseconds. */
  readonly startUs: number;
  readonly speed: number;
  /** Run duration; 0 plays to the end of the recording. */
  readonly durationS: number;
  /** Seconds to skip at the start of the recording. */
  readonly skipS?: number;
}

/** Replays a recording: each record is reported once by its device, in file order. */
export class ReplaySource implements SampleSource {
  readonly name: string;
  readonly expectedPacks: number | undefined;
  readonly details: Readonly<Record<string, unknown>>;
  readonly #path: string;
  readonly #originS: number;
  readonly #endMs: number;
  readonly #clock: ReplayClock;
  readonly #indexes: ReadonlyMap<string, number>;

  constructor({ path, survey, recordedIds, startUs, speed, durationS, skipS = 0 }: ReplaySourceOptions) {
    const originS = survey.originS + skipS;
    this.name = `replay ${basename(path)}`;
    this.expectedPacks = durationS === 0 && skipS === 0 ? survey.records : undefined;
    // A recorded time t is stored as start_us + round((t - origin_us) / speed).
    this.details = { replay: { origin_us: Math.round(originS * 1e6), start_us: startUs, speed } };
    this.#path = path;
    this.#originS = originS;
    this.#endMs = durationS === 0 ? Infinity : startUs / 1000 + durationS * 1000;
    this.#clock = new ReplayClock({ originS, startUs, speed });
    this.#indexes = new Map(recordedIds.map((id, index) => [id, index]));
  }

  quakesUntil() {
    return [];
  }

  async run(report: SampleCallback, signal: AbortSignal): Promise<void> {
    for await (const record of readRecording(this.#path)) {
      if (recordedSendTimeS(record) < this.#originS) continue;
      const dueMs = this.#clock.dueMs(record);
      if (dueMs > this.#endMs) return;
      await abortableSleepUntil(dueMs, signal);
      if (signal.aborted) return;
      const index = this.#indexes.get(record.device_id);
      if (index !== undefined) report(index, this.#clock.samplesOf(record));
    }
  }
}
