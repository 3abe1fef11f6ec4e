import type { Sample } from './pack.ts';
import type { Quake } from './ground-motion/quake.ts';

/** Receives the samples that the device at `deviceIndex` has measured since its last report. */
export type SampleCallback = (deviceIndex: number, samples: readonly Sample[]) => void;

/** Source of the devices' samples: a scenario or a recording. */
export interface PackSource {
  readonly name: string;
  /** Undefined for an unlimited run. */
  readonly expectedPacks: number | undefined;
  /** Extra fields for the run summary. */
  readonly details: Readonly<Record<string, unknown>>;
  /** Reports in real time until the source is exhausted or the signal aborts. */
  run(report: SampleCallback, signal: AbortSignal): Promise<void>;
  /** The quakes that happened up to this time, Unix milliseconds. */
  quakesUntil(timeMs: number): readonly Quake[];
}
