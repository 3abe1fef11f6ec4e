import type { ReadingAge } from './reading-age.ts';
import type { NumericReading } from './reading-evaluation.ts';

/** A reading together with its age on arrival. */
export interface ArrivedReading extends NumericReading {
  /** Set only if the reading is too old for some rules. */
  readonly age?: ReadingAge | undefined;
}
