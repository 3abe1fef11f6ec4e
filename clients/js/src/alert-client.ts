import { AlertQueue } from './alert-queue.ts';
import { Authenticator } from './authenticator.ts';
import { Backoff } from './backoff.ts';
import type { AlertClientOptions, ClientEvents, ClientState, Problem } from './client-types.ts';
import { Connection, type ConnectionHandlers } from './connection.ts';
import { Failover } from './failover.ts';
import { FilterState } from './filter-state.ts';
import { globals } from './globals.ts';
import { Listeners } from './listeners.ts';
import type { ActiveAlerts, AlertFilter, AlertMessage, Place, ServerMessage } from './messages.ts';
import { fetchActiveAlerts } from './read-active.ts';
import { ServerClock } from './server-clock.ts';
import { StreamPosition } from './stream-position.ts';
import { Timers } from './timers.ts';

/** An empty filter matches every alert with status `Actual`. */
const DEFAULT_FILTERS: readonly AlertFilter[] = [{}];
const STABLE_AFTER_MS = 60_000;
/** Reconnect backoff until the server's `hello` supplies its own. */
const RECONNECT = { min_ms: 1000, max_ms: 30_000 };
/** Spreads the clients of a lost server, which all move to the next one. */
const SWITCH_SPREAD_MS = 250;

/** Client for `/ws/alerts`. Reconnects automatically, resumes from its last position and emits each transition once. */
export class AlertClient implements AsyncIterable<AlertMessage> {
  readonly #servers: Failover;
  readonly #open: (handlers: ConnectionHandlers) => Connection;
  readonly #backoff = new Backoff(RECONNECT.min_ms, RECONNECT.max_ms);
  readonly #queues = new Set<AlertQueue<AlertMessage>>();
  readonly #listeners = new Listeners<ClientEvents>();
  readonly #timers = new Timers<'reconnect' | 'stable' | 'clock'>();
  readonly #clock = new ServerClock((handlers) => this.#open(handlers));
  readonly #position: StreamPosition;
  readonly #filters: FilterState;
  readonly #auth: Authenticator;
  readonly #handlers: ConnectionHandlers = {
    received: (message) => this.#handle(message),
    lost: (problem, reconnectAfterMs) => this.#onConnectionLost(problem, reconnectAfterMs),
  };
  readonly #onOnline = (): void => this.reconnectNow();
  /** Reconnect when the browser goes offline: a half-open connection would take two heartbeats to detect. */
  readonly #onOffline = (): void => {
    if (this.#state !== 'waiting')
      this.#onConnectionLost({ code: 'connection-lost', detail: 'the browser is offline' });
  };
  #connection: Connection | undefined;
  #state: ClientState = 'waiting';
  #hasSubscribed = false;
  readonly #flags = { hearing: true, restricted: false };

  /** Connects immediately. */
  constructor(options: AlertClientOptions) {
    const implementation = options.WebSocket ?? globals.WebSocket;
    if (implementation === undefined) {
      throw new Error('No global WebSocket: pass the class from the package "ws" as the option WebSocket.');
    }
    this.#servers = new Failover(options.url, (url, handlers) => new Connection(implementation, url, handlers));
    this.#open = (handlers) => new Connection(implementation, this.#servers.url, handlers);
    this.#position = new StreamPosition(options.resume);
    this.#filters = new FilterState(options.filters, (filters) => {
      const isSubscribed = this.#state === 'live' || this.#state === 'catching-up';
      if (isSubscribed) this.#connection?.send({ type: 'subscribe', filters });
      return isSubscribed;
    });
    this.#auth = new Authenticator(options.token, {
      open: this.#open,
      ready: (connection) => this.#onReady(connection),
      failed: this.#handlers.lost,
      report: (problem) => this.#listeners.emit('problem', problem),
    });
    globals.addEventListener?.('online', this.#onOnline);
    globals.addEventListener?.('offline', this.#onOffline);
    this.#connect();
  }

  get state(): ClientState {
    return this.#state;
  }

  /** The current stream position; undefined until the first connection. Without the token, it does not advance. */
  get place(): Place | undefined {
    return this.#position.current;
  }

  /** True while only public alerts arrive because the token is unavailable, until the others have been replayed. */
  get isRestricted(): boolean {
    return this.#flags.restricted;
  }

  /** True once `now()` rests on a measurement of the server's time. */
  get hasServerTime(): boolean {
    return this.#clock.isMeasured;
  }

  /** The server's time in Unix milliseconds, for countdowns. It is the device's time until `hasServerTime`. */
  now(): number {
    return Math.round(this.#clock.now(this.#state === 'live'));
  }

  /** Calls the token function again. Call it when the user signs in or out, or their zones change. */
  refreshToken(): void {
    this.#auth.refresh();
  }

  /** Adds an event listener. Returns a function that removes it. */
  on<Type extends keyof ClientEvents>(type: Type, listener: (event: ClientEvents[Type]) => void): () => void {
    return this.#listeners.add(type, listener);
  }

  /** Iterates over future alerts until `close()`. Breaking out of the loop does not close the client. */
  [Symbol.asyncIterator](): AsyncIterator<AlertMessage, undefined> {
    const queue = new AlertQueue<AlertMessage>(() => this.#queues.delete(queue));
    if (this.#state === 'closed') queue.close();
    else this.#queues.add(queue);
    return queue;
  }

  /** Replaces all filters. */
  subscribe(filters: readonly AlertFilter[]): void {
    this.#filters.change(filters);
  }

  /** Fetches the active alerts that match the filters (by default the client's own). Rejects if the request fails. */
  async active(filters = this.#filters.current): Promise<ActiveAlerts> {
    const getToken = async () => (this.isRestricted ? undefined : await this.#auth.getToken());
    return await fetchActiveAlerts(this.#servers.url, filters, getToken);
  }

  /**
   * Skips the reconnect delay, or replaces a connection that does not respond within a second. Call it when the network
   * returns or the app is resumed.
   */
  reconnectNow(): void {
    if (this.#state === 'waiting') return this.#connect();
    // Probe first: under load, a new handshake takes seconds.
    this.#connection?.probe({ type: 'subscribe', filters: this.#filters.current }, () => this.#connect());
    this.#auth.retryNow();
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#disconnect();
    this.#clock.close();
    globals.removeEventListener?.('online', this.#onOnline);
    globals.removeEventListener?.('offline', this.#onOffline);
    this.#setState('closed');
    for (const queue of this.#queues) queue.close();
    this.#queues.clear();
  }

  /** @param opened a connection to another server that has already received `hello` */
  #connect(opened?: Connection): void {
    this.#disconnect();
    this.#setState('connecting');
    // A state listener may have closed the client.
    if (this.#state === 'closed') return opened?.close();
    try {
      this.#connection = opened ?? this.#open(this.#handlers);
    } catch (error) {
      // The URL is invalid, so only another one can help.
      if (this.#servers.hasSeveral) return this.#onConnectionLost({ code: 'connection-lost', detail: String(error) });
      this.close();
      throw error;
    }
    this.#connection.handlers = this.#handlers;
    this.#servers.watch(
      () => this.#connection,
      (connection) => this.#connect(connection),
    );
    if (opened?.hello !== undefined) this.#handle(opened.hello);
  }

  #handle(message: ServerMessage): void {
    switch (message.type) {
      case 'hello':
        this.#backoff.setRange(message.reconnect.min_ms, message.reconnect.max_ms);
        this.#timers.start('stable', STABLE_AFTER_MS, () => this.#backoff.reset());
        if (this.#connection !== undefined) this.#auth.start(this.#connection, message.token_required);
        return;
      case 'authenticated':
        return this.#auth.onAuthenticated(message.expires_in_s);
      case 'subscribed':
        if (this.#connection !== undefined) this.#clock.learnFrom(this.#connection);
        this.#filters.markAccepted();
        // No position to resume from: start at the server's.
        if (this.#position.current === undefined) this.#restartAt(message);
        if (this.#position.takeLoss()) this.#listeners.emit('gap', { ...message, type: 'gap', reason: 'other-epoch' });
        // The server also sends `subscribed` when a renewed token grants different zones.
        if (this.#state === 'live') this.#emitFilters();
        if (message.notice !== undefined && !this.#auth.hasToken)
          this.#listeners.emit('problem', { code: 'public-view', detail: message.notice });
        return;
      case 'live': {
        const place = this.#advance(message);
        this.#setFlag('restricted', this.#auth.isAnonymous);
        if (this.#filters.hasUnreportedChange) this.#emitFilters();
        this.#setState('live');
        this.#setFlag('hearing', true);
        return this.#emitPlace(place);
      }
      case 'alert':
        return this.#onAlert(message);
      case 'gap':
        this.#restartAt(message);
        return this.#listeners.emit('gap', message);
      case 'heartbeat':
        if (this.#state === 'live') this.#emitPlace(this.#advance(message));
        return this.#setFlag('hearing', message.live);
      case 'pulse':
      case 'reconnect':
        return;
      case 'error':
        if (!this.#auth.onError(message)) return;
        if (message.code === 'invalid-message') this.#revertRejected();
        this.#listeners.emit('problem', message);
    }
  }

  #onReady(connection: Connection): void {
    if (connection !== this.#connection) this.#connection?.close();
    this.#connection = connection;
    connection.handlers = this.#handlers;
    this.#clock.learnFrom(connection);
    if (connection.hello?.time_us !== undefined) this.#ensureServerTime();
    // Another token may grant other zones, and the server reports that only within a connection.
    if (this.#hasSubscribed && this.#auth.hasToken) this.#filters.hasUnreportedChange = true;
    this.#hasSubscribed = true;
    // Subscribe before emitting: a listener's `subscribe()` must not precede the resume position.
    this.#sendSubscription();
    this.#setState('catching-up');
    if (this.#auth.isAnonymous) this.#setFlag('restricted', true);
  }

  /** A `hello` that came late gives no measurement. */
  #ensureServerTime(): void {
    if (!this.hasServerTime) this.#timers.start('clock', this.#clock.measure(), () => this.#ensureServerTime());
  }

  #sendSubscription(): void {
    const resume = this.#auth.isAnonymous ? this.#position.public : this.#position.current;
    this.#connection?.send({ type: 'subscribe', filters: this.#filters.current, resume });
  }

  /** Drops rejected filters or a rejected resume position. Resending them on every reconnect would block all alerts. */
  #revertRejected(): void {
    const isSubscribing = this.#state === 'catching-up';
    if (!this.#filters.revert()) {
      if (!isSubscribing || this.#position.current === undefined) return;
      this.#position.markLost();
    }
    if (isSubscribing) this.#sendSubscription();
  }

  #onAlert(alert: AlertMessage): void {
    const isNew = this.#position.admit(alert, this.#auth.isAnonymous);
    const place = this.#advance(alert);
    if (isNew) {
      for (const queue of this.#queues) queue.push(alert);
      this.#listeners.emit('alert', alert);
    }
    // Emitted after `alert`, so a persisted position never skips an unhandled alert.
    this.#emitPlace(place);
  }

  #emitFilters(): void {
    this.#filters.hasUnreportedChange = false;
    this.#listeners.emit('filters', this.#filters.current ?? DEFAULT_FILTERS);
  }

  #restartAt(place: Place): void {
    this.#position.reset();
    this.#emitPlace(this.#position.moveTo(place));
  }

  /** Returns the new position to persist, if any. */
  #advance(place: Place): Place | undefined {
    if (!this.#auth.isAnonymous) return this.#position.moveTo(place);
    this.#position.movePublicTo(place);
    return undefined;
  }

  #emitPlace(place: Place | undefined): void {
    if (place !== undefined) this.#listeners.emit('place', place);
  }

  #onConnectionLost(problem: Problem, reconnectAfterMs?: number): void {
    this.#disconnect();
    // Start the timer before emitting: a listener may reconnect or close the client.
    const delayMs = this.#servers.next()
      ? Math.random() * SWITCH_SPREAD_MS
      : (reconnectAfterMs ?? this.#backoff.next());
    this.#timers.start('reconnect', delayMs, () => this.#connect());
    this.#setState('waiting');
    this.#listeners.emit('problem', problem);
  }

  #disconnect(): void {
    this.#timers.stopAll();
    this.#filters.cancelSend();
    this.#auth.stop();
    this.#servers.stop();
    this.#connection?.close();
    this.#connection = undefined;
  }

  #setFlag(name: 'hearing' | 'restricted', value: boolean): void {
    if (this.#flags[name] === value) return;
    this.#flags[name] = value;
    this.#listeners.emit(name, value);
  }

  #setState(state: ClientState): void {
    if (this.#state === state || this.#state === 'closed') return;
    this.#state = state;
    this.#listeners.emit('state', state);
  }
}
