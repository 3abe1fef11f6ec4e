import { randomUUID } from 'node:crypto';
import type { ChannelSender } from '../channels/channel-type.ts';
import { DirectoryProjector } from '../directory/directory-projector.ts';
import { toStorable } from '../send/job-runner.ts';
import { LEASE_MS, type Heartbeat } from '../store/notifier-store.ts';
import { Term, type TermContext } from './term.ts';

export interface CoordinatorContext extends TermContext {
  /** Called when any process has begun a term. */
  readonly onNewTerm: () => void;
}

/** A process whose terms keep failing this soon leaves the next turn to another one. */
const SHORT_TERM_MS = 10_000;
const MAX_SHORT_TERMS = 3;

/** One notifier process at a time decides what is sent; all of them send. This competes for that role. */
export class Coordinator {
  readonly #context: CoordinatorContext;
  readonly #projector: DirectoryProjector;
  readonly #stop = new AbortController();
  #term: Term | undefined;
  #running: Promise<void> | undefined;
  #heartbeat: Heartbeat | undefined;
  #shortTerms = 0;
  #abstainUntilMs = 0;

  constructor(context: CoordinatorContext) {
    this.#context = context;
    this.#projector = new DirectoryProjector(context.database, context.redis);
  }

  get isCoordinating(): boolean {
    return this.#term !== undefined;
  }

  /** Another process could take over. */
  get hasStandby(): boolean {
    return (this.#heartbeat?.liveProcesses.size ?? 0) > 1;
  }

  /** Shows that this process is alive, follows the configuration, and begins a term if nobody coordinates. */
  async heartbeat(): Promise<void> {
    const { store, directory, registry } = this.#context;
    const isCandidate =
      this.#term === undefined && !this.#stop.signal.aborted && performance.now() > this.#abstainUntilMs;
    const id = isCandidate ? randomUUID() : undefined;
    const heartbeat = await store.heartbeat(id);
    if (heartbeat.term !== this.#heartbeat?.term) this.#context.onNewTerm();
    this.#heartbeat = heartbeat;
    if (id !== undefined && heartbeat.lease !== undefined) this.#begin(id, heartbeat.lease);
    await Promise.all([directory.refresh(), registry.refresh()]);
    await this.#term?.watchJobs(heartbeat);
  }

  /** Copies the configuration from PostgreSQL to Redis, while this process coordinates. */
  async project(): Promise<void> {
    if (this.#term === undefined) return;
    await this.#projector.pass();
    await this.#context.directory.refresh();
    this.#term.wake();
  }

  async syncDatabase(): Promise<void> {
    await this.#term?.syncDatabase();
  }

  /** Finds a failing channel before anybody needs it. */
  async checkChannels(sender: Required<ChannelSender>): Promise<boolean> {
    const term = this.#term;
    const { directory } = this.#context;
    if (term === undefined || directory.revision === undefined) return false;
    const enabled = [...directory.channels.values()].filter(({ disabled }) => !disabled);
    await Promise.all(
      enabled.map(async (channel) => {
        const checked = await sender.check(channel);
        if (checked === undefined || this.#stop.signal.aborted) return;
        term.dispatcher.routing.observe(channel.id, channel.version, 'check', toStorable(checked), Date.now());
        term.wake();
      }),
    );
    return true;
  }

  /** Commits the last results and releases the lease, so that another process takes over at once. */
  async close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  #begin(id: string, { revision, vacantMs }: { readonly revision: number; readonly vacantMs: number }): void {
    const { log } = this.#context;
    const term = new Term(id, revision, this.#context);
    log.info('this process now coordinates notifications');
    this.#term = term;
    const startedMs = performance.now();
    this.#running = term
      .run(vacantMs, this.#stop.signal)
      .catch((error: unknown) => {
        log.warn({ err: error }, 'this process no longer coordinates notifications');
        this.#shortTerms = performance.now() - startedMs < SHORT_TERM_MS ? this.#shortTerms + 1 : 0;
        if (this.#shortTerms >= MAX_SHORT_TERMS && this.hasStandby)
          this.#abstainUntilMs = performance.now() + 2 * LEASE_MS;
      })
      .finally(() => (this.#term = undefined));
  }
}
