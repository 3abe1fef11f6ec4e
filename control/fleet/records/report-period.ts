import type { LocalDay } from '../../../core/records/period.ts';
import type { RetentionLimits } from './retention-limits.ts';

export interface ReportPeriod {
  readonly days: readonly LocalDay[];
  readonly fromMs: number;
  /** End of the last day, or now if that is earlier. */
  readonly toMs: number;
  readonly retention: RetentionLimits;
}
