import { randomUUID } from 'node:crypto';
import type { ChannelSender } from '../channels/channel-type.ts';
import { RoutingDirectoryReplicator } from '../directory/directory-replicator.ts';
import { sanitiseSendResult } from '../send/job-runner.ts';
import { COORDINATOR_LEASE_MS, type CoordinatorHeartbeatResult } from '../store/notifier-store.ts';
import { CoordinatorTerm, type CoordinatorTermContext } from './term.ts';

export interface CoordinatorContext extends CoordinatorTermContext {
  /** Called when any process has begun a term. */
  readonly onNewTerm: () => void;
}

/** A term that fails sooner counts as short. After several in a row, the process lets a standby take the lease. */
const SHORT_TERM_MS = 10_000;
const MAX_SHORT_TERMS = 3;

/** Leader election for the notifier: one process at a time decides what to send, while all processes send. */
export class Coordinator {
  readonly #context: CoordinatorContext;
  readonly #projector: RoutingDirectoryReplicator;
  readonly #stop = new AbortController();
  #term: CoordinatorTerm | undefined;
  #running: Promise<void> | undefined;
  #heartbeat: CoordinatorHeartbeatResult | undefined;
  #shortTerms = 0;
  #abstainUntilMs = 0;

  constructor(context: CoordinatorContext) {
    this.#context = context;
    this.#projector = new RoutingDirectoryReplicator(context.database, context.redis);
  }

  get isCoordinating(): boolean {
    return this.#term !== undefined;
  }

  /** Whether another live process could take over. */
  get hasStandby(): boolean {
    return (this.#heartbeat?.liveProcesses.size ?? 0) > 1;
  }

  /** Whether the last `project` has copied everything, including what is not audited. */
  get isProjected(): boolean {
    return this.#term !== undefined && this.#projector.hasCompared;
  }

  /** Reports this process as alive, refreshes the configuration, and begins a term if the lease is free. */
  async heartbeat(): Promise<void> {
    const { store, directory, registry } = this.#context;
    const isCandidate =
      this.#term === undefined && !this.#stop.signal.aborted && performance.now() > this.#abstainUntilMs;
    const id = isCandidate ? randomUUID() : undefined;
    // The term renews its lease in the same packet as the heartbeat, so that Redis syncs once for both.
    this.#term?.wake();
    const refreshing = Promise.all([directory.refresh(), registry.refresh()]);
    refreshing.catch(() => undefined);
    const heartbeat = await store.heartbeat(id);
    if (heartbeat.term !== this.#heartbeat?.term) this.#context.onNewTerm();
    this.#heartbeat = heartbeat;
    // A standby keeps watching closely.
    if (this.#term === undefined) this.#context.activity.note();
    if (id !== undefined && heartbeat.lease !== undefined) this.#begin(id, heartbeat.lease);
    await refreshing;
    await this.#term?.watchJobs(heartbeat);
  }

  /** Copies the configuration from PostgreSQL to Redis, while this process coordinates. */
  async project(): Promise<void> {
    if (this.#term === undefined) return;
    if (!(await this.#projector.pass())) return;
    this.#context.activity.note();
    await this.#context.directory.refresh();
    this.#term.wake();
  }

  async syncDatabase(): Promise<void> {
    await this.#term?.syncDatabase();
  }

  /** Checks all enabled channels, to detect failures before an alert needs them. */
  async checkChannels(sender: Required<ChannelSender>): Promise<boolean> {
    const term = this.#term;
    const { directory } = this.#context;
    if (term === undefined || directory.revision === undefined) return false;
    const enabled = [...directory.channels.values()].filter(({ disabled }) => !disabled);
    await Promise.all(
      enabled.map(async (channel) => {
        const checked = await sender.check(channel);
        if (checked === undefined || this.#stop.signal.aborted) return;
        term.dispatcher.routing.observe(channel.id, channel.version, 'check', sanitiseSendResult(checked), Date.now());
        term.wake();
      }),
    );
    return true;
  }

  /** Checks the channels at once, and returns the ids of those that this has shown to work again. */
  async findRecoveredChannels(sender: Required<ChannelSender>): Promise<readonly string[]> {
    const isFailing = (id: string) => this.#term?.dispatcher.routing.stateOf(id).isFailing;
    const failing = [...this.#context.directory.channels.keys()].filter(isFailing);
    await this.checkChannels(sender);
    return failing.filter((id) => isFailing(id) === false);
  }

  /** Commits the last results and releases the lease, so that another process takes over at once. */
  async close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  #begin(id: string, { revision, vacantMs }: { readonly revision: number; readonly vacantMs: number }): void {
    const { log } = this.#context;
    const term = new CoordinatorTerm(id, revision, this.#context);
    log.info('this process now coordinates notifications');
    this.#term = term;
    const startedMs = performance.now();
    this.#running = term
      .run(vacantMs, this.#stop.signal)
      .catch((error: unknown) => {
        log.warn({ err: error }, 'this process no longer coordinates notifications');
        this.#shortTerms = performance.now() - startedMs < SHORT_TERM_MS ? this.#shortTerms + 1 : 0;
        if (this.#shortTerms >= MAX_SHORT_TERMS && this.hasStandby)
          this.#abstainUntilMs = performance.now() + 2 * COORDINATOR_LEASE_MS;
      })
      .finally(() => (this.#term = undefined));
  }
}
