import { randomUUID } from 'node:crypto';
import type { ChannelSender } from '../channels/channel-type.ts';
import { DirectoryProjector } from '../directory/directory-projector.ts';
import { toStorable } from '../send/job-runner.ts';
import { Term, type TermContext } from './term.ts';

/** One notifier process at a time decides what is sent; all of them send. This competes for that role. */
export class Coordinator {
  readonly #context: TermContext;
  readonly #projector: DirectoryProjector;
  readonly #stop = new AbortController();
  #term: Term | undefined;
  #running: Promise<void> | undefined;

  constructor(context: TermContext) {
    this.#context = context;
    this.#projector = new DirectoryProjector(context.database, context.redis);
  }

  /** Shows that this process is alive, follows the configuration, and begins a term if nobody coordinates. */
  async heartbeat(): Promise<void> {
    const { store, directory, registry } = this.#context;
    const id = this.#term === undefined && !this.#stop.signal.aborted ? randomUUID() : undefined;
    const heartbeat = await store.heartbeat(id);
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
    this.#running = term
      .run(vacantMs, this.#stop.signal)
      .catch((error: unknown) => log.warn({ err: error }, 'this process no longer coordinates notifications'))
      .finally(() => (this.#term = undefined));
  }
}
