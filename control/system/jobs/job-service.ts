import { randomUUID } from 'node:crypto';
import {
  jobDetailsSchema,
  type Job,
  type JobDetails,
  type JobKind,
  type JobState,
} from '../../../contracts/api/jobs.ts';
import { successResult } from '../../../core/result.ts';
import type { Job as QueuedJob, JobsOptions, Queue } from '../../../platform/jobs/job-queues.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { jobDataSchema, kindOfJob, type JobData, type JobPayloadStore } from './job-payloads.ts';

/** Limit of unfinished jobs per user or API token. */
const MAX_JOBS_PER_ACTOR = 5;
const MAX_WAITING = 50;
const MAX_LISTED = 200;
const STATES = ['active', 'waiting', 'delayed', 'prioritized', 'completed', 'failed'] as const;

/** Finished jobs are retained as long as their payloads. */
const RETENTION = { age: 86_400, count: 500 };
export const JOB_OPTIONS: JobsOptions = {
  attempts: 3,
  backoff: { type: 'exponential', delay: 2000 },
  removeOnComplete: RETENTION,
  removeOnFail: RETENTION,
};

export interface NewJob {
  readonly kind: JobKind;
  readonly about: string;
  readonly input: unknown;
}

/** Starts, lists and stops background jobs. Users see their own jobs; global admins see all. */
export class JobService {
  readonly #queue: Queue<JobData>;
  readonly #payloads: JobPayloadStore;

  constructor(queue: Queue<JobData>, payloads: JobPayloadStore) {
    this.#queue = queue;
    this.#payloads = payloads;
  }

  async start(actor: Actor, { kind, about, input }: NewJob): Promise<Outcome<Job>> {
    const waiting = await this.#queue.getJobs(['active', 'waiting', 'delayed'], 0, MAX_WAITING);
    const own = waiting.filter(({ data }) => data.by === actor.name && !data.stopped);
    if (own.length >= MAX_JOBS_PER_ACTOR) {
      return errorOutcome(
        'quota-exceeded',
        `you already have ${MAX_JOBS_PER_ACTOR} unfinished jobs: wait for one, or stop it`,
      );
    }
    if (waiting.length >= MAX_WAITING)
      return errorOutcome('quota-exceeded', 'too many jobs are queued: try again in a minute');
    const by = jobDataSchema.shape.by.parse(actor.name);
    const id = randomUUID();
    await this.#payloads.write('input', id, input);
    const job = await this.#queue.add(kind, { kind, about, by, stopped: false }, { jobId: id });
    return successResult(describe(job, 'waiting'));
  }

  /** Lists the jobs visible to the actor, newest first. */
  async list(actor: Actor): Promise<readonly Job[]> {
    const known = await Promise.all(
      STATES.map(async (state) =>
        (await this.#queue.getJobs([state], 0, MAX_LISTED)).map((job) => [job, stateOf(state)] as const),
      ),
    );
    return known
      .flat()
      .filter(([job]) => isVisible(job, actor))
      .map(([job, state]) => describe(job, state))
      .sort((a, b) => b.created_at.localeCompare(a.created_at))
      .slice(0, MAX_LISTED);
  }

  async find(actor: Actor, id: string): Promise<Outcome<JobDetails>> {
    const job = await this.#find(actor, id);
    if (!job.ok) return job;
    const state = stateOf(await job.value.getState());
    // The job may have ended since it was read: read it again for its end time and failure reason.
    const ended = state === 'done' || state === 'failed' ? await this.#queue.getJob(id) : undefined;
    const described = describe(ended ?? job.value, state);
    const result = described.state === 'done' ? await this.#payloads.readResult(id) : undefined;
    return successResult(jobDetailsSchema.parse({ ...described, result: result ?? null }));
  }

  /** Requests a stop. A running job ends within a second or two. */
  async stop(actor: Actor, id: string): Promise<Outcome<Job>> {
    const job = await this.#find(actor, id);
    if (!job.ok) return job;
    const state = stateOf(await job.value.getState());
    if (state === 'waiting' || state === 'running') {
      if ((await this.#payloads.read('plan', id)) !== undefined) {
        return errorOutcome('too-late', 'the import is already being written, and cannot be stopped halfway');
      }
      await job.value.updateData({ ...job.value.data, stopped: true });
    }
    return successResult(describe(job.value, state));
  }

  /** Re-encrypts all job payloads with the newest key. Returns how many were re-encrypted. */
  async reseal(): Promise<number> {
    let count = 0;
    for (const { id = '' } of await this.#queue.getJobs([...STATES])) count += await this.#payloads.reseal(id);
    return count;
  }

  async #find(actor: Actor, id: string): Promise<Outcome<QueuedJob<JobData>>> {
    const job = await this.#queue.getJob(id);
    return job !== undefined && isVisible(job, actor)
      ? successResult(job)
      : errorOutcome('not-found', `there is no job ${id}`);
  }
}

const isVisible = ({ data }: QueuedJob<JobData>, actor: Actor): boolean =>
  data.by === actor.name || (hasRole(actor, 'admin') && actor.zones === null);

function stateOf(state: string): JobState {
  if (state === 'active') return 'running';
  if (state === 'completed') return 'done';
  return state === 'failed' ? 'failed' : 'waiting';
}

function describe(job: QueuedJob<JobData>, state: JobState): Job {
  const { about, by, stopped } = job.data;
  const reported = stopped && state !== 'done' ? 'stopped' : state;
  return {
    id: job.id ?? '',
    kind: kindOfJob(job),
    about,
    by: by.slice(by.indexOf(':') + 1),
    state: reported,
    progress: state === 'done' ? 1 : Math.min(1, typeof job.progress === 'number' ? job.progress : 0),
    created_at: new Date(job.timestamp).toISOString(),
    started_at: toTimestamp(job.processedOn),
    ended_at: toTimestamp(job.finishedOn),
    problem: reported === 'failed' ? job.failedReason : null,
  };
}

const toTimestamp = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toISOString());
