import {
  parseTransition,
  publishedTransitionSchema,
  type Transition,
} from '../../../contracts/alerts/alert-transition.ts';
import { compareCursors, FIRST_CURSOR, parseCursor, type StreamCursor } from '../../../contracts/alerts/cursor.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import { StartupError } from '../../../platform/lifecycle/startup-error.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { keepSubscribed } from '../../../platform/redis/keep-subscribed.ts';
import type { RedisConnection } from '../../../platform/redis/open-redis.ts';
import { repeat } from '../../../platform/lifecycle/ticks.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import { alertFilterFieldsOf } from '../views/alert-filter-fields.ts';
import { AlertViewsByAudience } from '../views/alert-views.ts';
import {
  EMPTY_REGISTRY_SUBSET,
  isQuorumAlert,
  type RegistrySubset,
  type RegistryLookup,
} from '../views/registry-lookup.ts';
import { ActiveAlerts } from './active-alerts.ts';
import { AlertStreamEntry } from './alert-entry.ts';
import { AlertReplayBuffer, type ReplayBufferLimits } from './alert-replay-buffer.ts';
import type { RawStreamEntry, StreamEndPosition, AlertStreamReader } from './stream-reader.ts';

const POLL_INTERVAL_MS = 1000;
/** The stream counts as down after three poll intervals without a response from Redis. */
const DOWN_AFTER_MS = 3000;
/** Subscribers with several addresses look for a better server sooner, which is harmless if there is none. */
const STALE_AFTER_MS = 1500;
const PUBLISHED_HEAD = /^\{"type":"alert","cursor":"[0-9-]+",(?:"previous":"[0-9-]+",)?/;
const ZERO_CURSOR: StreamCursor = { ms: 0, seq: 0 };

export interface AlertStreamOptions {
  /** Dedicated connection: one in subscriber mode cannot run other commands. */
  readonly subscriber: RedisConnection;
  readonly reader: Pick<AlertStreamReader, 'end' | 'after' | 'last' | 'records'>;
  readonly lookup: Pick<RegistryLookup, 'find'>;
  readonly window: ReplayBufferLimits;
  /**
   * How long to wait for further transitions to send in one batch, which costs little more per connection than a single
   * one. Below 1 ms there is no batching.
   */
  readonly batchMs: () => number;
  readonly onEntry: (entry: AlertStreamEntry) => void;
  /** Called when the stream was replaced or lost data, so earlier entries may no longer exist. */
  readonly onReset: () => void;
  readonly metrics: BroadcasterMetrics;
  readonly log: Logger;
}

/**
 * Emits each alert transition once, in stream order. Pub/Sub provides low latency; the Redis stream is read after any
 * missed message, and once a second as a safety net.
 */
export class AlertStream {
  readonly #options: AlertStreamOptions;
  #window: AlertReplayBuffer;
  #active = new ActiveAlerts();
  #respondedAtMs = -Infinity;
  #caughtUpAtMs = -Infinity;
  #stop: (() => void) | undefined;
  /** Pub/Sub messages waiting to be processed as one batch. */
  #batch: string[] = [];
  #batchTimer: NodeJS.Timeout | undefined;
  readonly #waiting: ((isSynced: boolean) => void)[] = [];
  #isSyncing = false;
  #readError: unknown;
  /** Number of entries ever added to the stream up to the window's end, for comparison with Redis's `entries-added`. */
  #entryCount = 0;

  constructor(options: AlertStreamOptions) {
    this.#options = options;
    this.#window = new AlertReplayBuffer('', options.window, ZERO_CURSOR, ZERO_CURSOR);
  }

  get window(): AlertReplayBuffer {
    return this.#window;
  }

  get active(): ActiveAlerts {
    return this.#active;
  }

  /** Whether Redis responded recently. The socket state is not enough: it stays open during a network partition. */
  get alive(): boolean {
    const since = performance.now() - DOWN_AFTER_MS;
    return this.#options.subscriber.status === 'ready' && this.#respondedAtMs > since && this.#caughtUpAtMs > since;
  }

  /** Stricter than `alive`: whether the last poll succeeded in time. */
  get isCurrent(): boolean {
    return this.alive && Math.min(this.#respondedAtMs, this.#caughtUpAtMs) > performance.now() - STALE_AFTER_MS;
  }

  /** Resolves once the stream has been loaded. */
  async start(): Promise<void> {
    const { subscriber, log } = this.#options;
    const alerts = databaseScopedChannel(subscriber, redisChannels.alerts);
    subscriber.on('message', (channel, message) => {
      if (channel === alerts) this.#addToBatch(message);
    });
    await keepSubscribed(subscriber, alerts, log, () => void this.refresh());
    this.#respondedAtMs = performance.now();
    await this.refresh();
    if (this.#window.epoch === '')
      throw new StartupError('The alerts cannot be read. Check the Redis of REDIS_URL.', { cause: this.#readError });
    this.#stop = repeat({ pauseMs: POLL_INTERVAL_MS }, () => void this.#poll());
  }

  close(): void {
    this.#stop?.();
    clearTimeout(this.#batchTimer);
  }

  /** Reads new stream entries. Resolves after a read that began after this call; false if Redis failed. */
  async refresh(): Promise<boolean> {
    return await new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (!this.#isSyncing) void this.#syncForWaiters();
    });
  }

  async #poll(): Promise<void> {
    this.#window.dropOlderThan(Date.now());
    void this.refresh();
    try {
      await this.#options.subscriber.ping();
      this.#respondedAtMs = performance.now();
    } catch (error) {
      this.#options.log.debug({ err: error }, 'Redis did not answer a ping');
    }
  }

  /** Runs one read at a time, so that no entry is counted twice. */
  async #syncForWaiters(): Promise<void> {
    this.#isSyncing = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting.splice(0);
      const isSynced = await this.#trySync();
      for (const resolve of waiting) resolve(isSynced);
    }
    this.#isSyncing = false;
  }

  async #trySync(): Promise<boolean> {
    try {
      await this.#catchUp();
      return true;
    } catch (error) {
      this.#readError = error;
      // The next poll retries.
      this.#options.log.debug({ err: error }, 'the alert stream cannot be read');
      return false;
    }
  }

  async #catchUp(): Promise<void> {
    const { reader, metrics } = this.#options;
    const known = this.#window;
    const stream = await reader.end({ epoch: known.epoch, end: known.end });
    if (stream.epoch !== known.epoch) {
      await this.#load(stream);
    } else {
      while (compareCursors(this.#window.end, stream.end) < 0) {
        const page = (await reader.after(this.#window.end)).filter(({ at }) => compareCursors(at, stream.end) <= 0);
        const entries = page.map(parseEntry);
        const registry = await this.#lookUp(entries);
        for (const entry of entries) this.#append(entry, registry);
        metrics.caughtUp.inc(page.length);
        if (page.length === 0) break;
      }
      // A count mismatch means lost entries: Redis restarted without them, or they were trimmed before being read.
      if (this.#entryCount !== stream.added) await this.#load(await reader.end(known, true));
    }
    this.#caughtUpAtMs = performance.now();
  }

  /** Rebuilds the window and the active alerts from the entries that Redis retains. */
  async #load({ epoch, end, added, length }: StreamEndPosition): Promise<void> {
    const { reader, window: limits, onReset, log } = this.#options;
    // Ignore entries added since `end` was read; the next catch-up handles them.
    const raw = (await reader.last(limits.count + 1)).filter(({ at }) => compareCursors(at, end) <= 0);
    const records = await reader.records();
    // Skip records newer than `end`: their transitions will still be applied from the stream.
    const changedSince = await this.#fieldsAfter(end);
    // Older entries may have been trimmed, or displaced by new ones during the read.
    const isAll = added === length && raw.length === length;
    const first = raw[0]?.at;
    const entries = (isAll ? raw : raw.slice(1)).map(parseEntry);
    const registry = await this.#lookUp([...entries, ...records]);
    const isFirst = this.#window.epoch === '';
    const window = new AlertReplayBuffer(epoch, limits, isAll ? ZERO_CURSOR : (first ?? end), end);
    const active = new ActiveAlerts();
    for (const entry of entries) {
      const read = readEntry(window, active, entry, registry);
      if (read === undefined) continue;
      window.append(read);
      active.apply(read.views);
    }
    window.skipTo(end);
    window.dropOlderThan(Date.now());
    for (const { transition } of records) {
      if (changedSince.has(alertFilterFieldsOf(transition).field)) continue;
      active.apply(new AlertViewsByAudience(transition, JSON.stringify(transition), registry));
    }
    this.#window = window;
    this.#active = active;
    this.#entryCount = added;
    if (isFirst) return;
    log.warn({ epoch }, 'the alert stream was reset: Redis has lost data');
    onReset();
  }

  async #lookUp(entries: readonly Pick<ParsedEntry, 'transition'>[]): Promise<RegistrySubset> {
    return await this.#options.lookup.find(entries.flatMap(({ transition }) => transition ?? []));
  }

  /** The `<rule>|<subject>` keys of alerts with transitions after the cursor. */
  async #fieldsAfter(cursor: StreamCursor): Promise<ReadonlySet<string>> {
    const fields = new Set<string>();
    let at: StreamCursor | undefined = cursor;
    while (at !== undefined) {
      const page: readonly RawStreamEntry[] = await this.#options.reader.after(at);
      for (const { json } of page) {
        const transition = parseTransition(json ?? '');
        if (transition !== undefined) fields.add(alertFilterFieldsOf(transition).field);
      }
      at = page.at(-1)?.at;
    }
    return fields;
  }

  #addToBatch(message: string): void {
    this.#batch.push(message);
    if (this.#batchTimer !== undefined) return;
    const waitMs = this.#options.batchMs();
    if (waitMs < 1) this.#receiveAll();
    else this.#batchTimer = setTimeout(() => this.#receiveAll(), waitMs);
  }

  #receiveAll(): void {
    const batch = this.#batch;
    this.#batch = [];
    this.#batchTimer = undefined;
    for (const message of batch) this.#receive(message);
  }

  #receive(message: string): void {
    const { metrics, log } = this.#options;
    const published = parseJsonWithSchema(publishedTransitionSchema, message);
    const at = parseCursor(published?.cursor ?? '');
    if (published === undefined || at === undefined) {
      metrics.foreignMessages.inc();
      log.warn({ length: message.length }, 'ignored a message on the alert channel that is not a transition');
      return;
    }
    const entry = parseEntry({ at, json: message.replace(PUBLISHED_HEAD, '{') });
    const previous = parseCursor(published.previous ?? FIRST_CURSOR);
    if (!isQuorumAlert(published)) return this.#appendIfNext(entry, previous, EMPTY_REGISTRY_SUBSET);
    // Order is preserved: a message that overtakes this lookup is not contiguous, so both are read from the stream.
    void this.#lookUp([entry]).then((registry) => this.#appendIfNext(entry, previous, registry));
  }

  #appendIfNext(entry: ParsedEntry, previous: StreamCursor | undefined, registry: RegistrySubset): void {
    const { end } = this.#window;
    if (compareCursors(entry.at, end) <= 0) return;
    const isContiguous = previous !== undefined && compareCursors(previous, end) === 0;
    if (!isContiguous || this.#isSyncing) {
      if (this.#waiting.length === 0) void this.refresh();
      return;
    }
    this.#append(entry, registry);
  }

  #append(raw: ParsedEntry, registry: RegistrySubset): void {
    if (compareCursors(raw.at, this.#window.end) <= 0) return;
    this.#entryCount += 1;
    const entry = readEntry(this.#window, this.#active, raw, registry);
    if (entry === undefined) {
      this.#options.metrics.foreignMessages.inc();
      this.#options.log.warn(
        { cursor: `${raw.at.ms}-${raw.at.seq}` },
        'ignored a stream entry that is not a transition',
      );
      this.#window.skipTo(raw.at);
      return;
    }
    this.#window.append(entry);
    this.#active.apply(entry.views);
    this.#options.onEntry(entry);
  }
}

interface ParsedEntry extends RawStreamEntry {
  readonly transition: Transition | undefined;
}

const parseEntry = ({ at, json }: RawStreamEntry): ParsedEntry => ({
  at,
  json,
  transition: parseTransition(json ?? ''),
});

function readEntry(
  window: AlertReplayBuffer,
  active: ActiveAlerts,
  { at, json, transition }: ParsedEntry,
  registry: RegistrySubset,
): AlertStreamEntry | undefined {
  if (json === undefined || transition === undefined) return undefined;
  const previous = active.before(alertFilterFieldsOf(transition));
  return new AlertStreamEntry(
    window.epoch,
    at,
    new AlertViewsByAudience(transition, json, registry, previous),
    previous,
  );
}
