import type { NotifierStore } from '../store/notifier-store.ts';
import type { JobsInFlight } from './jobs-in-flight.ts';

/** A job that no process claims within this time is revoked. */
const CLAIM_TIMEOUT_MS = 1000;
/** Grace period before a process counts as dead: after a Redis outage, each needs time for its next heartbeat. */
const DEAD_AFTER_MS = 1000;
/** Longer than any attempt, including its connect, reply and database timeouts. */
const MAX_JOB_MS = 120_000;

/** Detects unclaimed, orphaned and timed-out jobs, so that their messages are sent again. */
export class JobWatchdog {
  readonly #store: NotifierStore;
  readonly #jobs: JobsInFlight;
  readonly #startedMs = performance.now();
  /** Since when each process that runs a job has had no heartbeat. */
  readonly #missingSince = new Map<string, number>();

  constructor(store: NotifierStore, jobs: JobsInFlight) {
    this.#store = store;
    this.#jobs = jobs;
  }

  /** Returns whether a job of this term was left unclaimed, which means that the queue does not work. */
  async check(liveProcesses: ReadonlySet<string>): Promise<boolean> {
    const nowMs = performance.now();
    for (const process of liveProcesses) this.#missingSince.delete(process);
    let isQueueStuck = false;
    await Promise.all(
      this.#jobs.all.map(async (job) => {
        if (nowMs - job.sinceMs < CLAIM_TIMEOUT_MS) return;
        job.claimedBy ??= await this.#store.revoke(job.id);
        const isOverdue = nowMs - Math.max(job.sinceMs, this.#startedMs) > MAX_JOB_MS;
        if (job.claimedBy === undefined) {
          isQueueStuck ||= job.sinceMs > this.#startedMs && job.messages.size > 0;
          this.#jobs.abandon(job, false, Date.now());
        } else if (isOverdue || this.#isDead(job.claimedBy, liveProcesses, nowMs)) {
          this.#jobs.abandon(job, true, Date.now());
        }
      }),
    );
    return isQueueStuck;
  }

  #isDead(process: string, liveProcesses: ReadonlySet<string>, nowMs: number): boolean {
    if (liveProcesses.has(process)) return false;
    const sinceMs = this.#missingSince.get(process) ?? nowMs;
    this.#missingSince.set(process, sinceMs);
    return nowMs - sinceMs >= DEAD_AFTER_MS;
  }
}
