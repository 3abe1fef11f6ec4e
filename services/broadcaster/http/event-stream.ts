import type { GapReason, StreamPosition, ServerMessage } from '../../../contracts/alerts/alert-stream.ts';
import type { Cursor } from '../../../contracts/alerts/cursor.ts';
import type { AlertFilters, MatchChange } from '../../../core/alerts/alert-filter.ts';
import type { HttpResponse } from '../../../platform/http/uws.ts';
import type { ConnectionPolicy } from '../access/connection-policy.ts';
import type { TokenAccount } from '../access/token-verifier.ts';
import type { FilterSet, FilterSets } from '../delivery/filter-sets.ts';
import { Subscription, type SubscriberTransport, type SubscriptionMetrics } from '../delivery/subscription.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import type { AlertEntry } from '../stream/alert-entry.ts';
import type { Audience } from '../views/audience.ts';

export interface EventStreamOptions {
  readonly response: HttpResponse;
  readonly stream: Pick<AlertStream, 'window' | 'refresh' | 'alive'>;
  readonly sets: FilterSets;
  readonly account: TokenAccount | undefined;
  readonly audience: Audience;
  readonly policy: Pick<ConnectionPolicy, 'isAuthorized'>;
  readonly metrics: SubscriptionMetrics;
  readonly join: (set: FilterSet, stream: EventStream) => void;
  readonly leave: (set: FilterSet, stream: EventStream) => void;
  /** Called if the connection closed while it was congested. */
  readonly onSlow: () => void;
  readonly onClosed: () => void;
}

/** Closes a congested connection after this long, just before uWebSockets would without giving a reason. */
const STUCK_AFTER_MS = 8000;

/** One connection of `/alerts/stream` (server-sent events, HTML Standard section 9.2). */
export class EventStream implements SubscriberTransport {
  readonly #options: EventStreamOptions;
  readonly #subscription: Subscription;
  /** Monotonic time at which the connection became congested. */
  #stuckAtMs: number | undefined;
  #isClosed = false;

  constructor(options: EventStreamOptions) {
    this.#options = options;
    this.#subscription = new Subscription(options.stream, options.sets, this, options.metrics);
    this.#subscription.limitTo(options.audience);
    options.response.onWritable(() => {
      if (this.#isClosed) return true;
      this.#stuckAtMs = undefined;
      this.#subscription.pump();
      // Write an empty comment: uWebSockets flushes its buffer only on the next write.
      if (!this.#isStuck()) this.#write(':\n\n');
      return true;
    });
  }

  async open(filters: AlertFilters, resume: StreamPosition | undefined): Promise<void> {
    await this.#subscription.subscribe(filters, resume);
  }

  /** Sends a live entry, and falls back to replay on backpressure. */
  publish(entry: AlertEntry, matchChange: MatchChange): void {
    if (!this.send(entry, matchChange)) this.#subscription.fallBehind(entry);
  }

  send(entry: AlertEntry, matchChange: MatchChange): boolean {
    return this.#write(
      `id: ${entry.eventId}\nevent: alert\ndata: ${entry.message(matchChange, this.#options.audience)}\n\n`,
    );
  }

  join(set: FilterSet): void {
    this.#options.join(set, this);
  }

  leave(set: FilterSet): void {
    this.#options.leave(set, this);
  }

  onSubscribed(at: Cursor): void {
    this.#sendMessage({ type: 'subscribed', ...this.#position(at) });
  }

  onLive(at: Cursor): void {
    this.#sendMessage({ type: 'live', ...this.#position(at) });
    if (!this.#options.stream.alive) this.#sendMessage({ type: 'heartbeat', ...this.#position(at), live: false });
  }

  onBehind(): void {
    this.end();
  }

  onGap(reason: GapReason, at: Cursor): void {
    this.#sendMessage({ type: 'gap', reason, ...this.#position(at) });
  }

  /** Skipped during replay: the client would resume from the heartbeat's position and miss entries. */
  heartbeat(text: string): void {
    const { end } = this.#options.stream.window;
    if (this.#subscription.isLive) this.#write(`id: ${this.#eventId(end)}\nevent: heartbeat\ndata: ${text}\n\n`);
  }

  checkTimeouts(nowMs: number): void {
    const { account, policy } = this.#options;
    if (this.#stuckAtMs !== undefined && nowMs - this.#stuckAtMs > STUCK_AFTER_MS) {
      this.#options.response.close();
    } else if (!policy.isAuthorized(account)) {
      this.#sendMessage({
        type: 'error',
        code: 'token-expired',
        detail: 'the token has expired, or its key was removed',
      });
      this.end();
    }
  }

  reset(): void {
    this.#subscription.reset();
  }

  restart(afterMs: number): void {
    // `retry` sets the reconnect delay of `EventSource`.
    this.#write(`retry: ${afterMs}\n\n`);
    this.end();
  }

  end(): void {
    if (this.#isClosed) return;
    this.closed();
    this.#options.response.cork(() => this.#options.response.end());
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#stuckAtMs !== undefined) this.#options.onSlow();
    this.#subscription.close();
    this.#options.onClosed();
  }

  /** A method rather than a comparison, because sending changes the value and TypeScript would narrow it. */
  #isStuck(): boolean {
    return this.#stuckAtMs !== undefined;
  }

  #sendMessage(message: ServerMessage): void {
    // Only events with an id advance the client's resume position.
    const id = 'cursor' in message ? `id: ${message.epoch}/${message.cursor}\n` : '';
    this.#write(`${id}event: ${message.type}\ndata: ${JSON.stringify(message)}\n\n`);
  }

  #write(text: string): boolean {
    if (this.#isClosed) return false;
    // Not corked: inside a cork, `write` would return before backpressure is known.
    const isWritable = this.#options.response.write(text);
    if (!isWritable) this.#stuckAtMs ??= performance.now();
    return isWritable;
  }

  #eventId({ ms, seq }: Cursor): string {
    return `${this.#options.stream.window.epoch}/${ms}-${seq}`;
  }

  #position({ ms, seq }: Cursor): { epoch: string; cursor: string } {
    return { epoch: this.#options.stream.window.epoch, cursor: `${ms}-${seq}` };
  }
}
