import { setTimeout as delay } from 'node:timers/promises';
import { UnrecoverableError, WaitingError } from 'bullmq';
import type { JobResult } from '../../contracts/api/jobs.ts';
import type { Actor } from '../../control/actor.ts';
import type { DatabaseBudget } from '../../control/alerting/backtest/database-budget.ts';
import { jobDataSchema, type JobData } from '../../control/system/jobs/job-data.ts';
import type { JobPapers } from '../../control/system/jobs/job-papers.ts';
import type { JobWork } from '../../control/system/jobs/job-work.ts';
import type { Outcome } from '../../control/outcome.ts';
import { findPermissionsByName } from '../../control/identity/sessions/find-permissions.ts';
import type { Stores } from '../../control/stores.ts';
import type { Job } from '../../platform/jobs/job-queues.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { JobOutcome, JobsMetrics } from './metrics.ts';
import { JOBS } from './run-job.ts';

const LOOK_FOR_STOP_EVERY_MS = 1000;

export interface JobsContext {
  readonly stores: Stores;
  readonly papers: JobPapers;
  readonly pace: DatabaseBudget;
  readonly timeLimitS: number;
  /** Whether somebody wants no more of a job. */
  readonly isStopped: (id: string) => Promise<boolean>;
  readonly metrics: JobsMetrics;
  readonly log: Logger;
}

/** Runs one job after the other for those who have asked for them, with the rights that they have by then. */
export class JobWorker {
  readonly #context: JobsContext;
  readonly #ending = new AbortController();
  #running = 0;

  constructor(context: JobsContext) {
    this.#context = context;
  }

  get running(): number {
    return this.#running;
  }

  /** What runs is begun anew by another process, or after the next start. */
  end(): void {
    this.#ending.abort();
  }

  async work(job: Job<JobData>, token: string | undefined): Promise<void> {
    const startedMs = performance.now();
    const { metrics, log } = this.#context;
    const { kind } = job.data;
    const end = (outcome: JobOutcome): void => {
      metrics.seconds.observe({ kind, outcome }, (performance.now() - startedMs) / 1000);
    };
    this.#running += 1;
    try {
      end(await this.#run(job, token));
    } catch (error) {
      if (error instanceof WaitingError) throw error;
      end(error instanceof UnrecoverableError ? 'refused' : 'failed');
      if (!(error instanceof UnrecoverableError)) log.error({ err: error, kind, job: job.id }, 'a job failed');
      throw error;
    } finally {
      this.#running -= 1;
    }
  }

  async #run(job: Job<JobData>, token: string | undefined): Promise<JobOutcome> {
    const { stores, papers, pace, timeLimitS } = this.#context;
    const { by, kind, stopped } = jobDataSchema.parse(job.data);
    const id = job.id ?? '';
    const input = await papers.read('input', id);
    const isDecided = (await papers.read('plan', id)) !== undefined;
    if (stopped && !isDecided) throw new UnrecoverableError('somebody has stopped it');
    if (input === undefined) throw new UnrecoverableError('it waited for over a day: ask for it again');
    const actor = takeOutcome(await findPermissionsByName(stores, by));
    const stop = new AbortController();
    const over = AbortSignal.timeout(timeLimitS * 1000);
    const signal = AbortSignal.any([stop.signal, over, this.#ending.signal]);
    const work: JobWork = {
      signal,
      ending: this.#ending.signal,
      pace,
      tell: async (share) => await job.updateProgress(share),
    };
    const done = new AbortController();
    void this.#watch(job, stop, done.signal);
    let result: Outcome<JobResult> | undefined;
    try {
      const asker: Actor = { ...actor, via: 'api', from: null };
      result = await JOBS[kind]({ stores, papers }, asker, { id, input }, work);
    } finally {
      done.abort();
    }
    if (result === undefined && this.#ending.signal.aborted) {
      await job.moveToWait(token);
      throw new WaitingError();
    }
    if (result === undefined) {
      throw new UnrecoverableError(
        over.aborted ? `it took longer than ${timeLimitS} s: ask for less` : 'somebody has stopped it',
      );
    }
    await papers.write('result', id, takeOutcome(result));
    await papers.drop('input', id);
    await papers.drop('plan', id);
    return 'done';
  }

  async #watch(job: Job<JobData>, stop: AbortController, done: AbortSignal): Promise<void> {
    while (!done.aborted && !stop.signal.aborted) {
      try {
        await delay(LOOK_FOR_STOP_EVERY_MS, undefined, { signal: done });
        if (await this.#context.isStopped(job.id ?? '')) stop.abort();
      } catch {
        // It is done, or Redis is away for a moment.
      }
    }
  }
}

function takeOutcome<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new UnrecoverableError(outcome.error.detail);
  return outcome.value;
}
