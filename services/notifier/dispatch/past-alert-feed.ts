import { MAX_NOTIFICATION_AGE_MS } from '../../../contracts/alerts/alert-transition.ts';
import { FIRST_CURSOR } from '../../../contracts/alerts/cursor.ts';
import { parsePastAlert } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { FeedContext } from './alert-feed.ts';
import type { Dispatcher } from './dispatcher.ts';

/** Field of the notifier's log with the id of the last applied entry. Committed together with the alerts. */
const CURSOR_FIELD = 'past-cursor';
/** Small batches at a limited pace: a live alert must never wait behind a large backlog. */
const READ_COUNT = 100;
const READ_INTERVAL_MS = 400;

export class PastAlertFeed {
  readonly #context: FeedContext;
  readonly #dispatcher: Dispatcher;
  #cursor = FIRST_CURSOR;
  #readMs = -Infinity;

  constructor(context: FeedContext, dispatcher: Dispatcher) {
    this.#context = context;
    this.#dispatcher = dispatcher;
  }

  restore(fields: ReadonlyMap<string, string>): void {
    const stored = fields.get(CURSOR_FIELD);
    if (stored !== undefined) this.#cursor = String(JSON.parse(stored));
  }

  /** Returns whether there were new entries. */
  async read(): Promise<boolean> {
    if (performance.now() - this.#readMs < READ_INTERVAL_MS) return false;
    this.#readMs = performance.now();
    const { redis, directory, registry, log } = this.#context;
    const entries = await redis.xrange(redisKeys.pastAlerts, `(${this.#cursor}`, '+', 'COUNT', READ_COUNT);
    if (entries.length === 0) return false;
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
