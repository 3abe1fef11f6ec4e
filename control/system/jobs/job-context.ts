import type { DatabaseBudget } from '../../alerting/backtest/database-budget.ts';

export interface JobRunContext {
  /** Aborted when a user stops the job, its time limit expires, or the service shuts down. */
  readonly signal: AbortSignal;
  /** Aborted only when the service shuts down; the job is then retried later. */
  readonly shutdown: AbortSignal;
  readonly pace: DatabaseBudget;
  /** @param share completed fraction, from 0 to 1 */
  readonly reportProgress: (share: number) => Promise<void>;
}
