import type { ReadingAge } from './reading-age.ts';
import type { NumericReading } from './reading-evaluation.ts';

/** A reading as it was when it came. */
export interface ArrivedReading extends NumericReading {
  /** Where that may keep it from a rule. */
  readonly age?: ReadingAge | undefined;
}
