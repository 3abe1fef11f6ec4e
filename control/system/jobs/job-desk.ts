import { randomUUID } from 'node:crypto';
import {
  jobDetailsSchema,
  type Job,
  type JobDetails,
  type JobKind,
  type JobState,
} from '../../../contracts/api/jobs.ts';
import { accept } from '../../../core/result.ts';
import type { Job as QueuedJob, JobsOptions, Queue } from '../../../platform/jobs/job-queues.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { jobDataSchema, type JobData } from './job-data.ts';
import type { JobPapers } from './job-papers.ts';

/** Beyond that somebody asks again and again for what is not looked at. */
const MOST_OF_ONE = 5;
const MOST_WAITING = 50;
const MOST_LISTED = 200;
const STATES = ['active', 'waiting', 'delayed', 'prioritized', 'completed', 'failed'] as const;

/** As long as its papers. */
const KEPT = { age: 86_400, count: 500 };
export const JOB_OPTIONS: JobsOptions = {
  attempts: 3,
  backoff: { type: 'exponential', delay: 2000 },
  removeOnComplete: KEPT,
  removeOnFail: KEPT,
};

export interface NewJob {
  readonly kind: JobKind;
  readonly about: string;
  readonly input: unknown;
}

/** Jobs as people see them: their own, and admins those of all. */
export class JobDesk {
  readonly #queue: Queue<JobData>;
  readonly #papers: JobPapers;

  constructor(queue: Queue<JobData>, papers: JobPapers) {
    this.#queue = queue;
    this.#papers = papers;
  }

  async start(actor: Actor, { kind, about, input }: NewJob): Promise<Outcome<Job>> {
    const waiting = await this.#queue.getJobs(['active', 'waiting', 'delayed'], 0, MOST_WAITING);
    const own = waiting.filter(({ data }) => data.by === actor.name && !data.stopped);
    if (own.length >= MOST_OF_ONE) {
      return rejectWith('quota-exceeded', `you already have ${MOST_OF_ONE} unfinished jobs: wait for one, or stop it`);
    }
    if (waiting.length >= MOST_WAITING)
      return rejectWith('quota-exceeded', 'too many jobs wait: try again in a minute');
    const by = jobDataSchema.shape.by.parse(actor.name);
    const id = randomUUID();
    await this.#papers.write('input', id, input);
    const job = await this.#queue.add(kind, { kind, about, by, stopped: false }, { jobId: id });
    return accept(describe(job, 'waiting'));
  }

  /** The newest first. */
  async list(actor: Actor): Promise<readonly Job[]> {
    const known = await Promise.all(
      STATES.map(async (state) =>
        (await this.#queue.getJobs([state], 0, MOST_LISTED)).map((job) => [job, stateOf(state)] as const),
      ),
    );
    return known
      .flat()
      .filter(([job]) => isSeen(job, actor))
      .map(([job, state]) => describe(job, state))
      .sort((a, b) => b.created_at.localeCompare(a.created_at))
      .slice(0, MOST_LISTED);
  }

  async find(actor: Actor, id: string): Promise<Outcome<JobDetails>> {
    const job = await this.#find(actor, id);
    if (!job.ok) return job;
    const described = describe(job.value, stateOf(await job.value.getState()));
    const result = described.state === 'done' ? await this.#papers.read('result', id) : undefined;
    return accept(jobDetailsSchema.parse({ ...described, result: result ?? null }));
  }

  /** One that runs ends within a second or two; what it has done by then is as `result` of its kind says. */
  async stop(actor: Actor, id: string): Promise<Outcome<Job>> {
    const job = await this.#find(actor, id);
    if (!job.ok) return job;
    const state = stateOf(await job.value.getState());
    if (state === 'waiting' || state === 'running') {
      if ((await this.#papers.read('plan', id)) !== undefined) {
        return rejectWith('too-late', 'the import is already being written, and cannot be stopped halfway');
      }
      await job.value.updateData({ ...job.value.data, stopped: true });
    }
    return accept(describe(job.value, state));
  }

  /** Seals what jobs were given and have found with the newest key. Answers how much had an older one. */
  async reseal(): Promise<number> {
    let count = 0;
    for (const { id = '' } of await this.#queue.getJobs([...STATES])) count += await this.#papers.reseal(id);
    return count;
  }

  async #find(actor: Actor, id: string): Promise<Outcome<QueuedJob<JobData>>> {
    const job = await this.#queue.getJob(id);
    return job !== undefined && isSeen(job, actor) ? accept(job) : rejectWith('not-found', `there is no job ${id}`);
  }
}

const isSeen = ({ data }: QueuedJob<JobData>, actor: Actor): boolean =>
  data.by === actor.name || (hasRole(actor, 'admin') && actor.zones === null);

function stateOf(state: string): JobState {
  if (state === 'active') return 'running';
  if (state === 'completed') return 'done';
  return state === 'failed' ? 'failed' : 'waiting';
}

function describe(job: QueuedJob<JobData>, state: JobState): Job {
  const { kind, about, by, stopped } = job.data;
  const told = stopped && state !== 'done' ? 'stopped' : state;
  return {
    id: job.id ?? '',
    kind,
    about,
    by: by.slice(by.indexOf(':') + 1),
    state: told,
    progress: state === 'done' ? 1 : Math.min(1, typeof job.progress === 'number' ? job.progress : 0),
    created_at: new Date(job.timestamp).toISOString(),
    started_at: momentOf(job.processedOn),
    ended_at: momentOf(job.finishedOn),
    problem: told === 'failed' ? job.failedReason : null,
  };
}

const momentOf = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toISOString());
