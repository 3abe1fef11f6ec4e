import type { Decisions } from './decisions.ts';
import type { ReadingsFileOptions, WantedMetrics } from './options.ts';
import type { TextSource } from './text-source.ts';

/** What the stages of reading one file share. */
export interface ReadingContext {
  readonly source: TextSource;
  readonly options: ReadingsFileOptions;
  readonly wanted: WantedMetrics;
  /** The wanted metrics that formulas combine. */
  readonly formulaInputs: ReadonlySet<string>;
  readonly decisions: Decisions;
}
