import type { StreamGapReason, StreamPosition } from '../../../contracts/alerts/alert-stream.ts';
import { compareCursors, parseCursor, type StreamCursor } from '../../../contracts/alerts/cursor.ts';
import { DEFAULT_ALERT_FILTERS, type AlertFilters, type FilterMatchChange } from '../../../core/alerts/alert-filter.ts';
import { isRestricted } from '../access/restricted-clients.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import type { AlertReplayBuffer } from '../stream/alert-replay-buffer.ts';
import type { Audience } from '../views/audience.ts';
import type { FilterSet, FilterSetIndex } from './filter-sets.ts';

export interface SubscriberTransport {
  /** Returns false on backpressure. Call `pump` once the connection has drained. */
  send(entry: AlertStreamEntry, matchChange: FilterMatchChange, audience: Audience): boolean;
  /** Adds the connection to the set's live fan-out. */
  join(set: FilterSet): void;
  leave(set: FilterSet): void;
  onSubscribed(at: StreamCursor): void;
  /** Called when the replay is complete up to `at`. */
  onLive(at: StreamCursor): void;
  onGap(reason: StreamGapReason, at: StreamCursor): void;
  /** Called if Redis is unreachable and the subscriber may be ahead. It should try another broadcaster. */
  onBehind(): void;
}

export interface ReplayableAlertStream {
  readonly window: AlertReplayBuffer;
  /** Catches up with Redis. Resolves to false if that fails. */
  refresh(): Promise<boolean>;
}

export type SubscriptionMetrics = Pick<BroadcasterMetrics, 'resumes' | 'gaps'>;

/** Entries replayed per time slice, so that one subscriber cannot block the event loop. */
const ENTRIES_PER_SLICE = 2000;

interface Range {
  /** Entries up to this cursor have been processed. */
  after: StreamCursor;
  /** The last entry to process; undefined to continue to the end of the stream and then go live. */
  readonly until: StreamCursor | undefined;
}

/**
 * Delivers every matching entry after a stream position to one subscriber, exactly once.
 *
 * A subscription first replays missed entries from the window, then joins the live fan-out. Backpressure returns it to
 * replay. It goes live in the same tick that finds the window exhausted, so that no entry is lost or duplicated.
 */
export class AlertStreamSubscription {
  readonly #stream: ReplayableAlertStream;
  readonly #sets: FilterSetIndex;
  readonly #transport: SubscriberTransport;
  readonly #metrics: SubscriptionMetrics;
  /** Start position: the end of the stream at connection time, or the resume position. */
  #from: StreamCursor;
  #window: AlertReplayBuffer;
  #set: FilterSet | undefined;
  /** Ranges of the window that remain to be replayed, in order. */
  #ranges: Range[] = [];
  #hasBegun = false;
  #isLive = false;
  #isClosed = false;
  #resuming = 0;
  /** The most recently requested filters, even while a resume is still pending. */
  #filters: AlertFilters = DEFAULT_ALERT_FILTERS;
  #audience: Audience;
  #nextSlice: NodeJS.Immediate | undefined;

  constructor(
    stream: ReplayableAlertStream,
    sets: FilterSetIndex,
    transport: SubscriberTransport,
    metrics: SubscriptionMetrics,
  ) {
    this.#stream = stream;
    this.#sets = sets;
    this.#transport = transport;
    this.#metrics = metrics;
    this.#window = stream.window;
    this.#from = stream.window.end;
  }

  get isWaiting(): boolean {
    return this.#set === undefined && this.#resuming === 0 && !this.#isClosed;
  }

  /** Whether everything up to the end of the stream has been sent. */
  get isLive(): boolean {
    return this.#isLive && this.#ranges.length === 0;
  }

  /** Whether the client has subscribed to alerts that it would get only with a token. */
  get isRestricted(): boolean {
    return this.#set !== undefined && isRestricted(this.#audience, this.#filters);
  }

  /** The start position for a subscriber that does not resume. */
  get from(): StreamCursor {
    return this.#from;
  }

  /** Replaces the filters. With `resume`, entries after that position are replayed first. */
  async subscribe(filters: AlertFilters, resume?: StreamPosition): Promise<void> {
    this.#filters = filters;
    if (resume === undefined) {
      this.#applyFilters();
      this.#transport.onSubscribed(this.#hasBegun ? this.#position : this.#from);
      this.#begin();
      return;
    }
    if (this.#set !== undefined) this.#applyFilters();
    await this.#resumeAt(resume);
  }

  /** Changes the audience immediately. A client that is already subscribed gets `subscribed` again. */
  limitTo(audience: Audience): void {
    this.#audience = audience;
    const before = this.#set;
    if (before === undefined || this.#isClosed) return;
    this.#applyFilters();
    if (this.#set !== before) this.#transport.onSubscribed(this.#position);
  }

  /** Resumes with the current filters, or the default ones. */
  async resume(position: StreamPosition): Promise<void> {
    await this.#resumeAt(position);
  }

  /** Continues the replay until it is complete, the connection is congested or the time slice ends. */
  pump(): void {
    if (this.#isClosed || this.#set === undefined) return;
    for (let count = 0; count < ENTRIES_PER_SLICE; count += 1) {
      const [range] = this.#ranges;
      if (range === undefined) return;
      const { floor } = this.#window;
      if (compareCursors(range.after, floor) < 0) {
        range.after = floor;
        this.#reportGap('too-old', floor);
      }
      const entry = this.#window.after(range.after);
      if (entry === undefined || isPastRange(entry, range)) {
        this.#ranges.shift();
        if (this.#ranges.length === 0) this.#goLive(this.#set);
        continue;
      }
      range.after = entry.at;
      const { filters, audience } = this.#set;
      const matchChange = entry.match(filters, audience);
      if (matchChange !== undefined && !this.#transport.send(entry, matchChange, audience)) return;
    }
    this.#nextSlice ??= setImmediate(() => {
      this.#nextSlice = undefined;
      this.pump();
    });
  }

  /** Switches a congested live connection back to replay, starting after this entry. */
  fallBehind({ at }: AlertStreamEntry): void {
    if (!this.#isLive || this.#set === undefined) return;
    this.#isLive = false;
    this.#transport.leave(this.#set);
    this.#ranges.push({ after: at, until: undefined });
  }

  /** Restarts at the end of a replaced stream, and reports the gap. */
  reset(): void {
    this.#window = this.#stream.window;
    this.#from = this.#window.end;
    if (this.#set === undefined) return;
    this.#reportGap('log-lost', this.#from);
    this.#ranges = this.#isLive ? [] : [{ after: this.#from, until: undefined }];
    this.pump();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearImmediate(this.#nextSlice);
    if (this.#set === undefined) return;
    if (this.#isLive) this.#transport.leave(this.#set);
    this.#sets.release(this.#set);
  }

  #reportGap(reason: StreamGapReason, at: StreamCursor): void {
    this.#metrics.gaps.inc({ reason });
    this.#transport.onGap(reason, at);
  }

  /** Starts the replay. Idempotent. */
  #begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#ranges.push({ after: this.#from, until: undefined });
    this.pump();
  }

  async #resumeAt({ epoch, cursor: text }: StreamPosition): Promise<void> {
    const cursor = parseCursor(text);
    this.#resuming += 1;
    let isKnown = true;
    // The subscriber may come from another broadcaster that is further ahead.
    if (cursor === undefined || epoch !== this.#window.epoch || compareCursors(cursor, this.#window.end) > 0) {
      isKnown = await this.#stream.refresh();
    }
    this.#resuming -= 1;
    if (this.#isClosed) return;
    if (!isKnown) {
      this.#transport.onBehind();
      return;
    }
    if (this.#set === undefined) this.#applyFilters();
    const reason = cursor === undefined ? 'other-epoch' : this.#gapReason(epoch, cursor);
    this.#metrics.resumes.inc({ outcome: reason ?? 'complete' });
    if (cursor === undefined || reason !== undefined) {
      const at = this.#hasBegun ? this.#position : this.#from;
      this.#transport.onSubscribed(at);
      if (reason !== undefined) this.#reportGap(reason, at);
    } else {
      this.#transport.onSubscribed(cursor);
      this.#startFrom(cursor);
    }
    if (this.#hasBegun) this.pump();
    else this.#begin();
  }

  /** The cursor up to which all entries have been processed. */
  get #position(): StreamCursor {
    return this.#ranges[0]?.after ?? this.#window.end;
  }

  /** A running subscription first replays the entries before its start position, then continues. */
  #startFrom(cursor: StreamCursor): void {
    if (compareCursors(cursor, this.#from) >= 0 && this.#hasBegun) return;
    if (this.#isLive && this.#set !== undefined) {
      this.#isLive = false;
      this.#transport.leave(this.#set);
      this.#ranges.push({ after: this.#window.end, until: undefined });
    }
    if (this.#hasBegun) this.#ranges.unshift({ after: cursor, until: this.#from });
    this.#from = cursor;
  }

  #gapReason(epoch: string, cursor: StreamCursor): StreamGapReason | undefined {
    if (epoch !== this.#window.epoch) return 'other-epoch';
    if (compareCursors(cursor, this.#window.end) > 0) return 'beyond-end';
    return compareCursors(cursor, this.#window.floor) < 0 ? 'too-old' : undefined;
  }

  #goLive(set: FilterSet): void {
    if (!this.#isLive) this.#transport.join(set);
    this.#isLive = true;
    this.#transport.onLive(this.#window.end);
  }

  #applyFilters(): void {
    const before = this.#set;
    const set = this.#sets.acquire(this.#filters, this.#audience);
    this.#set = set;
    if (before === undefined) return;
    if (this.#isLive && before !== set) {
      this.#transport.leave(before);
      this.#transport.join(set);
    }
    this.#sets.release(before);
  }
}

function isPastRange(entry: AlertStreamEntry, { until }: Range): boolean {
  return until !== undefined && compareCursors(entry.at, until) > 0;
}
