import { useEffect, useState } from 'preact/hooks';
import { jobsApi } from '../../contracts/api/endpoints/jobs.ts';
import { rulesApi } from '../../contracts/api/endpoints/rules.ts';
import type { BacktestPeriod, BacktestResult, JobDetails } from '../../contracts/api/jobs.ts';
import { callApi } from '../api/api.ts';

type RuleDraft = Readonly<Record<string, unknown>>;

/** A period that ends now, or the minutes around one event. */
export type BacktestRange = BacktestPeriod | { readonly from: string; readonly to: string };

export interface BacktestState {
  /** The latest result; it stays visible while the next backtest runs. */
  readonly result: BacktestResult | undefined;
  /** Progress from 0 to 1; undefined when no backtest is running. */
  readonly progress: number | undefined;
  readonly error: unknown;
}

/** Wait until the user has stopped typing or dragging. */
const DEBOUNCE_MS = 600;
const POLL_INTERVAL_MS = 400;
const ENDED = new Set(['done', 'failed', 'stopped']);

/**
 * Backtests a rule, again after every change.
 * @param rule undefined while the draft is invalid or cannot be backtested
 */
export function useBacktest(rule: RuleDraft | undefined, period: BacktestRange): BacktestState {
  const [backtest, setBacktest] = useState<BacktestState>({ result: undefined, progress: undefined, error: undefined });
  const key = rule === undefined ? undefined : JSON.stringify([rule, period]);
  useEffect(() => {
    if (rule === undefined) return undefined;
    const abort = new AbortController();
    const update = (change: Partial<BacktestState>): void => {
      if (!abort.signal.aborted) setBacktest((before) => ({ ...before, ...change }));
    };
    const run = async (): Promise<void> => {
      update({ progress: 0, error: undefined });
      try {
        const job = await runBacktestJob(rule, period, abort.signal, (progress) => update({ progress }));
        const result = job?.result?.kind === 'rule-backtest' ? job.result : undefined;
        update({ progress: undefined, ...(result !== undefined && { result }) });
        if (job?.problem) update({ error: new Error(job.problem) });
      } catch (error) {
        update({ progress: undefined, error });
      }
    };
    const timer = setTimeout(() => void run(), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [key]);
  return backtest;
}

/** Starts a backtest job and polls until it ends. If aborted, cancels the job and returns undefined. */
async function runBacktestJob(
  rule: RuleDraft,
  period: BacktestRange,
  signal: AbortSignal,
  update: (progress: number) => void,
): Promise<JobDetails | undefined> {
  const { id } = await callApi(rulesApi.backtest, {
    body: typeof period === 'string' ? { rule, period } : { rule, span: period },
  });
  while (!signal.aborted) {
    const job = await callApi(jobsApi.get, { params: { id } });
    if (ENDED.has(job.state)) return job;
    update(job.progress);
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
  await callApi(jobsApi.cancel, { params: { id } }).catch(() => undefined);
  return undefined;
}
