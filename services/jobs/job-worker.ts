import { setTimeout as delay } from 'node:timers/promises';
import { UnrecoverableError, WaitingError } from 'bullmq';
import { z } from 'zod';
import { type JobResult, startBacktestSchema, type JobKind } from '../../contracts/api/jobs.ts';
import { mergeRuleExtensions, ruleFieldsSchema } from '../../contracts/redis/rule-extensions.ts';
import type { Actor } from '../../control/actor.ts';
import { backtestRule } from '../../control/alerting/backtest/backtest-rule.ts';
import type { DatabaseBudget } from '../../control/alerting/backtest/database-budget.ts';
import { findNamedPlace } from '../../control/alerting/places/list-places.ts';
import { importDevices } from '../../control/fleet/device-files/import-devices.ts';
import { findPermissionsByActorName } from '../../control/identity/sessions/find-permissions.ts';
import type { Outcome } from '../../control/outcome.ts';
import type { DataCentreClients } from '../../control/seismic/data-centres/data-centre-clients.ts';
import { loadDataCentres } from '../../control/seismic/data-centres/data-centres.ts';
import { backtestPastEarthquakes } from '../../control/seismic/past-earthquakes/backtest-past-earthquakes.ts';
import type { Stores } from '../../control/stores.ts';
import { findFleetWarnings } from '../../control/system/health/save-warnings.ts';
import type { JobRunContext } from '../../control/system/jobs/job-context.ts';
import {
  jobDataSchema,
  kindOfJob,
  resultKeyOf,
  type JobData,
  type JobPayloadStore,
} from '../../control/system/jobs/job-payloads.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { ignoringUnknownFields } from '../../core/unknown-fields.ts';
import { ArchiveError } from '../../platform/archive/object-store.ts';
import type { Job } from '../../platform/jobs/job-queues.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { JobOutcome, JobsMetrics } from './metrics.ts';

interface JobInput {
  readonly id: string;
  readonly input: unknown;
}

interface JobStores {
  readonly stores: Stores;
  readonly payloads: JobPayloadStore;
  readonly clients: DataCentreClients;
  readonly cache: string;
}

/** Returns undefined if the job was interrupted. */
type JobHandler = (
  given: JobStores,
  actor: Actor,
  job: JobInput,
  context: JobRunContext,
) => Promise<Outcome<JobResult> | undefined>;

const importSchema = z.union([
  z.object({ content: z.string() }).transform(({ content }) => ({ content, isDryRun: false })),
  z.object({ preview: z.string() }).transform(({ preview }) => ({ content: preview, isDryRun: true })),
]);
const planSchema = z.object({
  tokens: z.record(z.string(), z.string()),
  expires_at: z.string(),
  ids: z.record(z.string(), z.string()).optional(),
});

const backtestSchema = z
  .object({
    rule: ruleFieldsSchema,
    /** Only in a job that release 0.6.0 or earlier queued. */
    rule_extensions: ruleFieldsSchema.optional(),
    period: startBacktestSchema.shape.period,
    span: startBacktestSchema.shape.span,
  })
  .transform(({ rule, rule_extensions: extensions, period, span }) => ({
    rule: ignoringUnknownFields(ruleSchema).parse(mergeRuleExtensions(rule, extensions)),
    period,
    span,
  }));

const JOB_HANDLERS: Readonly<Record<JobKind, JobHandler>> = {
  'rule-backtest': async ({ stores }, actor, { input }, context) =>
    await backtestRule(stores, actor, backtestSchema.parse(input), context),
  'device-import': async ({ stores, payloads }, actor, { id, input }, context) => {
    const { content, isDryRun } = importSchema.parse(input);
    const imported = await importDevices(stores, actor, Buffer.from(content, 'base64'), {
      ...context,
      isDryRun,
      savedPlan: planSchema.optional().parse(await payloads.read('plan', id)),
      savePlan: async (plan) => await payloads.write('plan', id, plan),
    });
    if (imported?.ok !== true || imported.value.mistake_count > 0 || isDryRun) return imported;
    const warnings = [...(imported.value.warnings ?? []), ...(await findFleetWarnings(stores, actor).catch(() => []))];
    return warnings.length === 0 ? imported : { ok: true, value: { ...imported.value, warnings } };
  },
  'past-earthquakes': async (
    { stores: { database }, clients, cache },
    _actor,
    { input },
    { signal, reportProgress },
  ) => {
    const place = unwrapOutcome(await findNamedPlace(database, String(input)));
    const centres = await loadDataCentres(database);
    return await backtestPastEarthquakes({ place, centres, clients, cache, signal }, reportProgress);
  },
};

const STOP_POLL_INTERVAL_MS = 1000;

export interface JobWorkerDependencies extends JobStores {
  readonly pace: DatabaseBudget;
  readonly timeLimitS: number;
  readonly isStopped: (id: string) => Promise<boolean>;
  readonly metrics: JobsMetrics;
  readonly log: Logger;
}

export class JobWorker {
  readonly #context: JobWorkerDependencies;
  readonly #shutdown = new AbortController();
  #running = 0;

  constructor(context: JobWorkerDependencies) {
    this.#context = context;
  }

  get running(): number {
    return this.#running;
  }

  /** Interrupts running jobs; another process, or the next start, retries them. */
  end(): void {
    this.#shutdown.abort();
  }

  async work(job: Job<JobData>, token: string | undefined): Promise<void> {
    const startedMs = performance.now();
    const { metrics, log } = this.#context;
    const kind = kindOfJob(job);
    const end = (outcome: JobOutcome): void => {
      metrics.seconds.observe({ kind, outcome }, (performance.now() - startedMs) / 1000);
    };
    this.#running += 1;
    try {
      await this.#complete(job, token);
      end('done');
    } catch (error) {
      if (error instanceof WaitingError) throw error;
      end(error instanceof UnrecoverableError ? 'refused' : 'failed');
      if (!(error instanceof UnrecoverableError)) log.error({ err: error, kind, job: job.id }, 'a job failed');
      if (error instanceof ArchiveError)
        throw new UnrecoverableError('this period is archived, and the archive is unavailable: try again later');
      throw error;
    } finally {
      this.#running -= 1;
    }
  }

  /**
   * Runs the job unless it already has a result. BullMQ retries a job that finished but was not marked as completed,
   * because its lock had expired or its process had died.
   */
  async #complete(job: Job<JobData>, token: string | undefined): Promise<void> {
    const { payloads } = this.#context;
    const id = job.id ?? '';
    const hasResult = (await payloads.readResult(id)) !== undefined;
    if (!hasResult) await payloads.write(resultKeyOf(kindOfJob(job)), id, await this.#run(job, token));
    await payloads.drop('input', id);
    await payloads.drop('plan', id);
  }

  async #run(job: Job<JobData>, token: string | undefined): Promise<JobResult> {
    const { stores, payloads, pace, timeLimitS } = this.#context;
    const { by, stopped } = jobDataSchema.parse(job.data);
    const kind = kindOfJob(job);
    const id = job.id ?? '';
    const input = await payloads.read('input', id);
    const hasPlan = (await payloads.read('plan', id)) !== undefined;
    if (stopped && !hasPlan) throw new UnrecoverableError('the job was stopped');
    if (input === undefined) throw new UnrecoverableError('the job was queued for over a day: start it again');
    const actor = unwrapOutcome(await findPermissionsByActorName(stores, by));
    const stop = new AbortController();
    const timeout = AbortSignal.timeout(timeLimitS * 1000);
    const signal = AbortSignal.any([stop.signal, timeout, this.#shutdown.signal]);
    const work: JobRunContext = {
      signal,
      shutdown: this.#shutdown.signal,
      pace,
      reportProgress: async (share) => await job.updateProgress(share),
    };
    const done = new AbortController();
    void this.#pollForStop(job, stop, done.signal);
    let result: Outcome<JobResult> | undefined;
    try {
      const owner: Actor = { ...actor, via: 'api', from: null };
      result = await JOB_HANDLERS[kind](this.#context, owner, { id, input }, work);
    } finally {
      done.abort();
    }
    if (result === undefined && this.#shutdown.signal.aborted) {
      await job.moveToWait(token);
      throw new WaitingError();
    }
    if (result === undefined) {
      throw new UnrecoverableError(
        timeout.aborted
          ? `the job exceeded its time limit of ${timeLimitS} s: ${kind === 'past-earthquakes' ? 'start it again, and its downloads resume' : 'use a shorter period or a smaller file'}`
          : 'the job was stopped',
      );
    }
    return unwrapOutcome(result);
  }

  async #pollForStop(job: Job<JobData>, stop: AbortController, done: AbortSignal): Promise<void> {
    while (!done.aborted && !stop.signal.aborted) {
      try {
        await delay(STOP_POLL_INTERVAL_MS, undefined, { signal: done });
        if (await this.#context.isStopped(job.id ?? '')) stop.abort();
      } catch {
        // The job has finished, or Redis is briefly unavailable.
      }
    }
  }
}

function unwrapOutcome<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new UnrecoverableError(outcome.error.detail);
  return outcome.value;
}
