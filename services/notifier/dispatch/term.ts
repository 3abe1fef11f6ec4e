import { setImmediate as nextTurn } from 'node:timers/promises';
import { MAX_NOTIFICATION_AGE_MS } from '../../../contracts/alerts/alert-transition.ts';
import { FIRST_CURSOR } from '../../../contracts/alerts/cursor.ts';
import { parsePastAlert } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { isDozing, UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import type { Activity } from '../../../platform/lifecycle/ticks.ts';
import type { OutageTracker } from '../health/outage-tracker.ts';
import type { SendJob } from '../send-job.ts';
import { findSirenDemands } from './siren-demands.ts';
import type { Sirens } from '../sirens/sirens.ts';
import {
  COORDINATOR_LEASE_MS,
  notificationLogFields,
  type CoordinatorHeartbeatResult,
  type NotifierStore,
} from '../store/notifier-store.ts';
import { AlertStreamConsumer, isCursorAfter, type AlertConsumerContext } from './alert-stream-consumer.ts';
import { DatabaseSync, type DatabaseSyncContext } from './database-sync.ts';
import { Dispatcher, type DispatcherContext } from './dispatcher.ts';
import type { SendJobTracker } from './send-job-tracker.ts';

/** Field of the notifier's log with the id of the last applied entry. Committed together with the alerts. */
const CURSOR_FIELD = 'past-cursor';
/** Small batches at a limited pace: a live alert must never wait behind a large backlog. */
const READ_COUNT = 100;
const READ_INTERVAL_MS = 400;

class PastAlertFeed {
  /** The cursor, if the last read found nothing after it. */
  endCursor: string | undefined;
  readonly #context: AlertConsumerContext;
  readonly #dispatcher: Dispatcher;
  #cursor = FIRST_CURSOR;
  #readMs = -Infinity;

  constructor(context: AlertConsumerContext, dispatcher: Dispatcher) {
    this.#context = context;
    this.#dispatcher = dispatcher;
  }

  restore(fields: ReadonlyMap<string, string>): void {
    const stored = fields.get(CURSOR_FIELD);
    if (stored !== undefined) this.#cursor = String(JSON.parse(stored));
  }

  /** Returns whether there were new entries. */
  async read(): Promise<boolean> {
    this.endCursor = undefined;
    if (performance.now() - this.#readMs < READ_INTERVAL_MS) return false;
    this.#readMs = performance.now();
    const { redis, directory, registry, log } = this.#context;
    const entries = await redis.xrange(redisKeys.pastAlerts, `(${this.#cursor}`, '+', 'COUNT', READ_COUNT);
    if (entries.length === 0) {
      this.endCursor = this.#cursor;
      return false;
    }
    await Promise.all([directory.refresh(), registry.refresh()]);
    const nowMs = Date.now();
    for (const [id, fields] of entries) {
      this.#cursor = id;
      const transitions = parsePastAlert(fields);
      if (transitions === undefined) log.error({ entry: id }, 'a past alert cannot be read and is not notified');
      else if (transitions[0].decided_us / 1000 >= nowMs - MAX_NOTIFICATION_AGE_MS) {
        const changes = transitions.map((transition) => ({ change: { ...transition, past: true } }));
        this.#dispatcher.import(changes, nowMs);
      }
    }
    this.#dispatcher.changes.fields.set(CURSOR_FIELD, this.#cursor);
    return true;
  }
}

/** A job that no process claims within this time is revoked. */
const CLAIM_TIMEOUT_MS = 1000;
/** Grace period before a process counts as dead: after a Redis outage, each needs time for its next heartbeat. */
const DEAD_AFTER_MS = 1000;
/** Longer than any attempt, including its connect, reply and database timeouts. */
const MAX_JOB_MS = 120_000;

/** Detects unclaimed, orphaned and timed-out jobs, so that their messages are sent again. */
class JobWatchdog {
  readonly #store: NotifierStore;
  readonly #jobs: SendJobTracker;
  readonly #startedMs = performance.now();
  /** Since when each process that runs a job has had no heartbeat. */
  readonly #missingSince = new Map<string, number>();

  constructor(store: NotifierStore, jobs: SendJobTracker) {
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

export interface CoordinatorTermContext extends DispatcherContext, AlertConsumerContext, DatabaseSyncContext {
  /** Hands a job to the queue, or runs it in this process. */
  readonly submit: (job: SendJob, isLocal: boolean) => void;
  readonly sirens: Sirens;
  readonly outages: Pick<OutageTracker, 'current' | 'load'>;
  /** Noted whenever there is something to send or to record. */
  readonly activity: Activity;
  /** Noted whenever further transitions are planned, even if they concern nobody. */
  readonly progress: Activity;
}

const RENEW_INTERVAL_MS = 500;
/** While there is a timer, a siren or an active alert, the wall clock is read at least this often. */
const MAX_SLEEP_MS = 100;
/** Otherwise the heartbeat wakes the coordinator first. */
const IDLE_SLEEP_MS = 1250;
/** If nobody held the lease for longer than this, the log is stale: it may come from a backup or a rollback. */
const STALE_AFTER_MS = 10_000;
/** How long a new term waits for PostgreSQL before it sends from Redis alone. */
const REBUILD_WAIT_MS = { failover: 250, stale: 3000 };
const BYPASS_QUEUE_FOR_MS = 10_000;

/** A process of release 0.7.0 would word such a message as that of one alert. */
const isAboutGroup = ({ messages }: Pick<SendJob, 'messages'>): boolean =>
  messages.some((message) => 'items' in message && message.items.some(({ group }) => group !== undefined));

/** One process's term as coordinator. Any error ends it, and the next term resumes from the last commit. */
export class CoordinatorTerm {
  readonly dispatcher: Dispatcher;
  readonly #id: string;
  readonly #context: CoordinatorTermContext;
  readonly #watchdog: JobWatchdog;
  readonly #past: PastAlertFeed;
  #revision: number;
  #sync: DatabaseSync | undefined;
  #committed = { atMs: -Infinity, cursor: '', results: '' };
  #plannedCursor: string | undefined;
  #bypassQueueUntilMs = 0;
  #isWoken = false;
  #onWake = (): void => undefined;

  constructor(id: string, revision: number, context: CoordinatorTermContext) {
    this.#id = id;
    this.#revision = revision;
    this.#context = context;
    this.dispatcher = new Dispatcher(context);
    this.#watchdog = new JobWatchdog(context.store, this.dispatcher.jobs);
    this.#past = new PastAlertFeed(context, this.dispatcher);
  }

  wake(): void {
    this.#isWoken = true;
    this.#onWake();
  }

  async watchJobs({ liveProcesses }: CoordinatorHeartbeatResult): Promise<void> {
    if (this.#plannedCursor === undefined) return;
    if (await this.#watchdog.check(liveProcesses)) this.#bypassQueue();
    this.wake();
  }

  /** Flushes the history to PostgreSQL and imports the deliveries that wait there. */
  async syncDatabase(): Promise<void> {
    try {
      await this.#sync?.pass(this.#plannedCursor);
    } catch (error) {
      this.dispatcher.withdrawOutbox();
      throw error;
    } finally {
      this.wake();
    }
  }

  /** Resolves after `stop`, with the lease released. Rejects if the lease is lost or Redis fails. */
  async run(vacantMs: number, stop: AbortSignal): Promise<void> {
    const ended = new AbortController();
    const signal = AbortSignal.any([stop, ended.signal]);
    signal.addEventListener('abort', () => this.wake(), { once: true });
    let readError: Error | undefined;
    try {
      const feed = await this.#whileRenewing(this.#takeOver(vacantMs));
      void this.#read(feed, signal).catch((error: unknown) => {
        readError = new Error('the alert stream cannot be read', { cause: error });
        ended.abort();
      });
      while (!signal.aborted) await this.#sleepUntil(await this.#step(feed));
      if (readError !== undefined) throw readError;
      await feed.catchUp();
      await this.#commit(feed, true);
      await this.syncDatabase().catch(() => undefined);
    } finally {
      ended.abort();
      this.#context.sirens.release();
    }
  }

  /** Runs the next seconds' jobs in this process. */
  #bypassQueue(): void {
    this.#bypassQueueUntilMs = performance.now() + BYPASS_QUEUE_FOR_MS;
  }

  async #takeOver(vacantMs: number): Promise<AlertStreamConsumer> {
    const { store, directory, registry } = this.#context;
    const [fields, recorded] = await Promise.all([
      store.loadLog(),
      store.findRecordedCursor(),
      directory.refresh(),
      registry.refresh(),
      this.#context.outages.load(this.#context.redis, () => this.wake()),
    ]);
    this.dispatcher.restore(fields, Date.now());
    this.#past.restore(fields);
    const stored = fields.get(notificationLogFields.cursor);
    const own = stored === undefined ? undefined : String(JSON.parse(stored));
    const isStale = own === undefined || vacantMs > STALE_AFTER_MS;
    // After a failover, the queue may wake the lost process for a job, and its round trips slow down the backlog.
    if (!isStale) this.#bypassQueue();
    // An earlier release has sent everything up to the recorded cursor.
    const feed = new AlertStreamConsumer(
      this.#context,
      this.dispatcher,
      own === undefined || (isStale && isCursorAfter(recorded, own)) ? recorded : own,
    );
    const sync = new DatabaseSync(this.#context, this.dispatcher, feed);
    // Read the stream first: its transitions are more complete than the stored history.
    await feed.catchUp();
    const rebuilt = sync.rebuild().catch(() => undefined);
    void rebuilt.then(() => (this.#sync = sync));
    await awaitWithTimeout(isStale ? REBUILD_WAIT_MS.stale : REBUILD_WAIT_MS.failover, rebuilt);
    if (isStale) await feed.applyRecords();
    await feed.endOrphans();
    // After an outage, the first plan needs these shapes to tell whether the shaking has passed.
    const sirenRoutes = [...directory.routes.values()].filter(({ route }) => route.min_intensity !== undefined);
    if (isStale) await registry.readZoneShapes(sirenRoutes.flatMap(({ route, reach }) => route.zones ?? reach ?? []));
    return feed;
  }

  /** Renews the lease while `work` runs, as loading a large log can outlast it. */
  async #whileRenewing<T>(work: Promise<T>): Promise<T> {
    const state = { isDone: false };
    const done = work.finally(() => (state.isDone = true));
    const settled = done.catch(() => undefined);
    while (!state.isDone) {
      await awaitWithTimeout(RENEW_INTERVAL_MS, settled);
      await this.#write({ fields: new Map() });
    }
    return await done;
  }

  async #read(feed: AlertStreamConsumer, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const streams = await feed.read(this.#past.endCursor);
      if (streams.size > 0) this.wake();
      const isPastDue = this.#past.endCursor === undefined || streams.has(redisKeys.pastAlerts);
      if (isPastDue && (await this.#past.read())) this.wake();
    }
  }

  /** Returns when the next step is due, Unix milliseconds. */
  async #step(feed: AlertStreamConsumer): Promise<number> {
    const { directory, submit, sirens } = this.#context;
    this.#isWoken = false;
    if (performance.now() - this.#committed.atMs > COORDINATOR_LEASE_MS) await feed.catchUp();
    const { revision } = directory;
    if (feed.isIncomplete || revision === undefined) {
      if (performance.now() - this.#committed.atMs >= RENEW_INTERVAL_MS) await this.#write({ fields: new Map() });
      return Date.now() + MAX_SLEEP_MS;
    }
    const { jobs, sirenJobs, wakeMs, isBehind } = this.dispatcher.step(Date.now());
    // Before the commit: transitions that arrive during it are not planned yet, which could leave a gap between alerts.
    const demands = findSirenDemands(this.#context, this.dispatcher.logs, Date.now());
    await this.#commit(feed, false);
    if (!isBehind || this.#plannedCursor === undefined) this.#markPlanned(this.#committed.cursor);
    const isLocal = performance.now() < this.#bypassQueueUntilMs;
    for (const job of jobs) submit({ ...job, term: this.#id, directory: revision }, isLocal || isAboutGroup(job));
    sirens.update(await demands);
    for (const job of sirenJobs) submit({ ...job, term: this.#id, directory: revision }, true);
    if (this.dispatcher.jobs.all.length > 0) this.#context.activity.note();
    const isTiming = wakeMs < Infinity || (await demands).length > 0 || this.dispatcher.logs.hasActiveAlert;
    return Math.min(wakeMs, Date.now() + (isTiming ? MAX_SLEEP_MS : Infinity));
  }

  #markPlanned(cursor: string): void {
    if (cursor === this.#plannedCursor) return;
    this.#plannedCursor = cursor;
    this.#context.progress.note();
  }

  async #commit({ cursor, resultsCursor: results }: AlertStreamConsumer, isLast: boolean): Promise<void> {
    const before = this.#committed;
    if (cursor !== before.cursor) this.dispatcher.changes.fields.set(notificationLogFields.cursor, cursor);
    const { fields, history } = this.dispatcher.changes.take(Date.now());
    const isSending = history !== undefined || results !== before.results;
    const isIdle = fields.size === 0 && !isSending;
    if (isIdle && !isLast && performance.now() - before.atMs < RENEW_INTERVAL_MS) return;
    if (isSending) this.#context.activity.note();
    await this.#write({ fields, history, isLast, resultsUpTo: results === before.results ? undefined : results });
    this.#committed = { ...this.#committed, cursor, results };
  }

  async #write(
    commit: Omit<Parameters<CoordinatorTermContext['store']['commit']>[0], 'term' | 'revision'>,
  ): Promise<void> {
    if (!(await this.#context.store.commit({ ...commit, term: this.#id, revision: this.#revision }))) {
      throw new Error('another process coordinates now, or Redis was restored');
    }
    this.#revision += 1;
    this.#committed = { ...this.#committed, atMs: performance.now() };
  }

  async #sleepUntil(atMs: number): Promise<void> {
    const sleepMs = Math.min(isDozing() ? UNTIL_COMMIT.pauseMs : IDLE_SLEEP_MS, atMs - Date.now());
    if (this.#isWoken || sleepMs <= 0) return await nextTurn();
    await awaitWithTimeout(sleepMs, new Promise<void>((resolve) => (this.#onWake = resolve)));
  }
}
