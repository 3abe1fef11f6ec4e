import type { AccelerationSample } from './pack.ts';
import type { Quake } from './ground-motion/quake.ts';

export type SampleCallback = (deviceIndex: number, samples: readonly AccelerationSample[]) => void;

export interface SampleSource {
  readonly name: string;
  /** Undefined for an unlimited run. */
  readonly expectedPacks: number | undefined;
  readonly details: Readonly<Record<string, unknown>>;
  /** Reports in real time until the source is exhausted or the signal aborts. */
  run(report: SampleCallback, signal: AbortSignal): Promise<void>;
  /** The quakes that happened up to this time, Unix milliseconds. */
  quakesUntil(timeMs: number): readonly Quake[];
}
