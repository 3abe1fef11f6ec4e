import type { Pool } from 'pg';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import {
  findAlertIdsWithUnqueuedDeliveries,
  findAlertIdsToReconcile,
  readDeliveryHistories,
  skipOrphanedDeliveries,
} from '../history/read-history.ts';
import { flushDeliveryHistory } from '../history/write-history.ts';
import { claimOutboxMessages } from '../outbox/outbox-rows.ts';
import type { NotifierStore } from '../store/notifier-store.ts';
import type { AlertStreamConsumer } from './alert-stream-consumer.ts';
import type { Dispatcher } from './dispatcher.ts';

export interface DatabaseSyncContext {
  readonly database: Pool;
  readonly redis: Redis;
  readonly store: NotifierStore;
  readonly directory: RoutingDirectory;
}

const IMPORT_BATCH_SIZE = 200;
const POLL_INTERVAL_MS = 500;

/** Synchronises the coordinator with PostgreSQL in the background. Sending never waits for it. */
export class DatabaseSync {
  readonly #context: DatabaseSyncContext;
  readonly #dispatcher: Dispatcher;
  readonly #feed: AlertStreamConsumer;
  #passing: Promise<unknown> = Promise.resolve();
  #isRebuilt = false;
  #recordedCursor: string | undefined;
  #polledMs = -Infinity;

  constructor(context: DatabaseSyncContext, dispatcher: Dispatcher, feed: AlertStreamConsumer) {
    this.#context = context;
    this.#dispatcher = dispatcher;
    this.#feed = feed;
  }

  /** Once per term: merges history from PostgreSQL that Redis may have lost, or that an earlier release wrote. */
  async rebuild(): Promise<void> {
    if (this.#isRebuilt) return;
    const { database, redis } = this.#context;
    await flushDeliveryHistory(redis, database);
    const tracked = [...this.#dispatcher.logs.series].flatMap(({ alerts }) => alerts.map(({ id }) => id));
    await this.#import([...new Set([...tracked, ...(await findAlertIdsToReconcile(database))])]);
    this.#isRebuilt = true;
  }

  /** @param plannedCursor the last transition whose deliveries are all committed */
  async pass(plannedCursor: string | undefined): Promise<void> {
    // Passes are serialised: concurrent ones could overwrite a delivery with an older state.
    const passing = this.#passing.then(async () => await this.#pass(plannedCursor));
    this.#passing = passing.catch(() => undefined);
    await passing;
  }

  async #pass(plannedCursor: string | undefined): Promise<void> {
    const { database, redis, store } = this.#context;
    await this.rebuild();
    await flushDeliveryHistory(redis, database);
    if (
      plannedCursor !== undefined &&
      plannedCursor !== this.#recordedCursor &&
      (await store.markRecorded(plannedCursor))
    ) {
      this.#recordedCursor = plannedCursor;
    }
    if (performance.now() - this.#polledMs < POLL_INTERVAL_MS) return;
    this.#polledMs = performance.now();
    await this.#import(await findAlertIdsWithUnqueuedDeliveries(database));
    for (const entry of await claimOutboxMessages(database, [...this.#dispatcher.outbox.keys()]))
      this.#dispatcher.offerOutbox(entry);
  }

  async #import(ids: readonly string[]): Promise<void> {
    const { database, directory } = this.#context;
    for (let start = 0; start < ids.length; start += IMPORT_BATCH_SIZE) {
      const histories = await readDeliveryHistories(
        database,
        ids.slice(start, start + IMPORT_BATCH_SIZE),
        directory.routes,
      );
      // An ended earthquake warns no new subscriber.
      const classified = histories.map(({ changes, isActive }) =>
        changes.map((change) => (isActive ? this.#feed.classify(change) : { change })),
      );
      await this.#feed.whilePaused(async () => {
        // PostgreSQL can be ahead of the reader, and the stream decides the order of alerts.
        await this.#feed.catchUp();
        for (const changes of classified) this.#dispatcher.import(changes, Date.now());
        for (const history of histories) this.#dispatcher.merge(history, Date.now());
        await this.#feed.endOrphans();
      });
      const unknown = histories.filter(({ alert }) => this.#dispatcher.logs.findAlert(alert) === undefined);
      await skipOrphanedDeliveries(
        database,
        unknown.map(({ alert }) => alert),
      );
    }
  }
}
