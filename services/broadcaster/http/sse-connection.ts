import type { StreamGapReason, StreamPosition, StreamServerMessage } from '../../../contracts/alerts/alert-stream.ts';
import type { StreamCursor } from '../../../contracts/alerts/cursor.ts';
import type { AlertFilters, FilterMatchChange } from '../../../core/alerts/alert-filter.ts';
import type { HttpResponse } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import type { AuthenticatedAccount } from '../access/jwt-verifier.ts';
import { PUBLIC_VIEW_NOTICE } from '../access/restricted-clients.ts';
import type { FilterSet, FilterSetIndex } from '../delivery/filter-sets.ts';
import {
  AlertStreamSubscription,
  type SubscriberTransport,
  type SubscriptionMetrics,
} from '../delivery/subscription.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import type { Audience } from '../views/audience.ts';

export interface SseConnectionOptions {
  readonly response: HttpResponse;
  readonly stream: Pick<AlertStream, 'window' | 'refresh' | 'alive'>;
  readonly sets: FilterSetIndex;
  readonly address: string;
  readonly account: AuthenticatedAccount | undefined;
  readonly audience: Audience;
  readonly policy: Pick<ConnectionAdmission, 'isAuthorized' | 'restricted'>;
  readonly metrics: SubscriptionMetrics;
  readonly join: (set: FilterSet, stream: SseConnection) => void;
  readonly leave: (set: FilterSet, stream: SseConnection) => void;
  /** Called if the connection closed while it was congested. */
  readonly onSlow: () => void;
  readonly onClosed: () => void;
}

/** Closes a congested connection after this long, just before uWebSockets would without giving a reason. */
const STUCK_AFTER_MS = 8000;

/** One connection of `/alerts/stream` (server-sent events, HTML Standard section 9.2). */
export class SseConnection implements SubscriberTransport {
  readonly #options: SseConnectionOptions;
  readonly #subscription: AlertStreamSubscription;
  /** Monotonic time at which the connection became congested. */
  #stuckAtMs: number | undefined;
  #isClosed = false;

  constructor(options: SseConnectionOptions) {
    this.#options = options;
    this.#subscription = new AlertStreamSubscription(options.stream, options.sets, this, options.metrics);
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
  publish(entry: AlertStreamEntry, matchChange: FilterMatchChange): void {
    if (!this.send(entry, matchChange)) this.#subscription.fallBehind(entry);
  }

  send(entry: AlertStreamEntry, matchChange: FilterMatchChange): boolean {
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

  onSubscribed(at: StreamCursor): void {
    const notice = this.#subscription.isRestricted ? PUBLIC_VIEW_NOTICE : undefined;
    this.#sendMessage({ type: 'subscribed', ...this.#position(at), notice });
  }

  onLive(at: StreamCursor): void {
    this.#sendMessage({ type: 'live', ...this.#position(at) });
    if (!this.#options.stream.alive) this.#sendMessage({ type: 'heartbeat', ...this.#position(at), live: false });
  }

  onBehind(): void {
    this.end();
  }

  onGap(reason: StreamGapReason, at: StreamCursor): void {
    this.#sendMessage({ type: 'gap', reason, ...this.#position(at) });
  }

  /** Skipped during replay: the client would resume from the heartbeat's position and miss entries. */
  heartbeat(text: string): void {
    const { end } = this.#options.stream.window;
    if (this.#subscription.isLive) this.#write(`id: ${this.#eventId(end)}\nevent: heartbeat\ndata: ${text}\n\n`);
  }

  checkTimeouts(nowMs: number): void {
    const { address, account, policy } = this.#options;
    if (this.#subscription.isRestricted) policy.restricted.report(address);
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

  #sendMessage(message: StreamServerMessage): void {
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

  #eventId({ ms, seq }: StreamCursor): string {
    return `${this.#options.stream.window.epoch}/${ms}-${seq}`;
  }

  #position({ ms, seq }: StreamCursor): { epoch: string; cursor: string } {
    return { epoch: this.#options.stream.window.epoch, cursor: `${ms}-${seq}` };
  }
}
