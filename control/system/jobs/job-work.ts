import type { DatabaseBudget } from '../../alerting/backtest/database-budget.ts';

/** What a job has while it runs. */
export interface JobWork {
  /** Aborted when somebody stops it, when its time is over, or when the service ends. */
  readonly signal: AbortSignal;
  /** Aborted when the service ends: what is left undone then goes on later. */
  readonly ending: AbortSignal;
  readonly pace: DatabaseBudget;
  /** @param share of the work that is done, from 0 to 1 */
  readonly tell: (share: number) => Promise<void>;
}
