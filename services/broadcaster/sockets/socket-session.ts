import {
  STREAM_CLIENT_MESSAGE_TYPES,
  streamClientMessageSchema,
  webSocketCloseCodes,
  type StreamClientMessage,
  type StreamErrorCode,
  type StreamGapReason,
  type StreamServerMessage,
} from '../../../contracts/alerts/alert-stream.ts';
import type { StreamCursor } from '../../../contracts/alerts/cursor.ts';
import { DEFAULT_ALERT_FILTERS, type FilterMatchChange } from '../../../core/alerts/alert-filter.ts';
import type { WebSocket } from '../../../platform/http/uws.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import { MessageRateLimiter } from '../access/message-rate-limiter.ts';
import { PUBLIC_VIEW_NOTICE, TOKEN_HINT } from '../access/restricted-clients.ts';
import type { AuthenticatedAccount } from '../access/jwt-verifier.ts';
import type { FilterSet, FilterSetIndex } from '../delivery/filter-sets.ts';
import { AlertStreamSubscription, type SubscriberTransport } from '../delivery/subscription.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import type { Audience, ResidentAudience } from '../views/audience.ts';

export interface WebSocketUserData {
  /** The client address that the connection counts against. */
  readonly address: string;
  /** Set for a public page, whose audience no token can change. */
  readonly residents: ResidentAudience | undefined;
  token: string | undefined;
  readonly hasSubprotocol: boolean;
  /** True if the URL has `auth=required`: the client must authenticate and never gets the public view. */
  readonly wantsAuth: boolean;
  /** True if the URL has `pulse=true`. */
  readonly wantsPulse: boolean;
  session: WebSocketSession | undefined;
}

export interface WebSocketSessionContext {
  readonly stream: Pick<AlertStream, 'window' | 'refresh' | 'alive' | 'isCurrent'>;
  readonly sets: FilterSetIndex;
  readonly policy: ConnectionAdmission;
  readonly heartbeatS: number;
  readonly log: Logger;
  readonly metrics: BroadcasterMetrics;
  readonly reconnect: { readonly min_ms: number; readonly max_ms: number };
}

/** Replay pauses at this much buffered data, well below the limit that closes the connection. */
const PAUSE_REPLAY_BYTES = 16 * 1024;
/** Maximum size of a client message; typical ones are far smaller. */
const MAX_MESSAGE_BYTES = 16 * 1024;
const AUTH_TIMEOUT_MS = 5000;
/** A client without the subprotocol that sends nothing for this long gets the default subscription. */
const AUTO_SUBSCRIBE_AFTER_MS = 1000;
const MESSAGE_COST = 1;
const BAD_MESSAGE_COST = 5;
const PING_COST = 0.2;
/** Result of uWebSockets' `send` when the backpressure limit is exceeded; the socket is about to close. */
const DROPPED = 2;

export class WebSocketSession implements SubscriberTransport {
  readonly #socket: WebSocket<WebSocketUserData>;
  readonly #context: WebSocketSessionContext;
  readonly #subscription: AlertStreamSubscription;
  readonly #rateLimiter: MessageRateLimiter;
  readonly #openedAtMs: number;
  /** Messages received during token verification. Bounded by the message rate limit. */
  readonly #queued: StreamClientMessage[] = [];
  readonly #needsToken: boolean;
  readonly #isResident: boolean;
  readonly #address: string;
  #account: AuthenticatedAccount | undefined;
  #isVerifying = false;
  #mayAutoSubscribe = false;
  #quietSinceMs: number;
  #isClosed = false;

  constructor(socket: WebSocket<WebSocketUserData>, context: WebSocketSessionContext) {
    this.#socket = socket;
    this.#context = context;
    this.#openedAtMs = performance.now();
    this.#quietSinceMs = this.#openedAtMs;
    this.#rateLimiter = new MessageRateLimiter(this.#openedAtMs);
    this.#subscription = new AlertStreamSubscription(context.stream, context.sets, this, context.metrics);
    const { anonymousAudience, allowsAnonymous, isPublic } = context.policy;
    const { address, residents, wantsAuth } = socket.getUserData();
    this.#address = address;
    this.#subscription.limitTo(residents ?? anonymousAudience);
    this.#isResident = residents !== undefined;
    this.#needsToken = !this.#isResident && (!allowsAnonymous || (!isPublic && wantsAuth));
  }

  /**
   * @param token the token from the handshake, if any
   * @param hasSubprotocol whether the client offered `telltale.v1`, in which case it subscribes explicitly
   */
  open(token: string | undefined, hasSubprotocol: boolean): void {
    this.#mayAutoSubscribe = !hasSubprotocol;
    const { heartbeatS, reconnect, policy } = this.#context;
    this.#sendMessage({
      type: 'hello',
      ...this.#position(this.#subscription.from),
      heartbeat_s: heartbeatS,
      reconnect,
      token_required: this.#needsToken,
      time_us: Date.now() * 1000,
    });
    if (token !== undefined && policy.tokens !== undefined) this.#run(this.#authenticate(token));
  }

  receive(message: ArrayBuffer, isBinary: boolean): void {
    if (this.#isClosed) return;
    const nowMs = performance.now();
    if (isBinary)
      return this.fail('not-text', 'messages are text frames with JSON', webSocketCloseCodes.policyViolation);
    if (message.byteLength > MAX_MESSAGE_BYTES) {
      return this.fail(
        'message-too-large',
        `a message has at most ${MAX_MESSAGE_BYTES} bytes`,
        webSocketCloseCodes.tooBig,
      );
    }
    if (!this.#rateLimiter.consume(MESSAGE_COST, nowMs)) return this.#failForFlood();
    let value: unknown;
    try {
      value = JSON.parse(Buffer.from(message).toString('utf8'));
    } catch {
      return this.fail('not-json', 'the message is not valid JSON', webSocketCloseCodes.invalidPayload);
    }
    const parsed = streamClientMessageSchema.safeParse(value);
    if (parsed.success) {
      this.#context.metrics.messages.inc({ type: parsed.data.type });
      return this.#handleOrQueue(parsed.data);
    }
    if (!this.#rateLimiter.consume(BAD_MESSAGE_COST - MESSAGE_COST, nowMs)) return this.#failForFlood();
    const type: unknown = typeof value === 'object' && value !== null ? Reflect.get(value, 'type') : undefined;
    if (typeof type === 'string' && !STREAM_CLIENT_MESSAGE_TYPES.includes(type)) {
      this.#sendError('unknown-type', `the types are ${STREAM_CLIENT_MESSAGE_TYPES.join(', ')}`);
    } else {
      const [issue] = parsed.error.issues;
      this.#sendError('invalid-message', `${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`.slice(0, 500));
    }
  }

  /** Rate-limits pings. uWebSockets sends the pong itself. */
  pinged(): void {
    if (!this.#isClosed && !this.#rateLimiter.consume(PING_COST, performance.now())) this.#failForFlood();
  }

  /** Enforces token expiry and timeouts; called periodically. Returns whether further checks are needed. */
  checkTimeouts(nowMs: number): boolean {
    if (this.#isClosed) return false;
    const { policy } = this.#context;
    if (!this.#isAuthorized()) {
      if (this.#account !== undefined) {
        this.fail(
          'token-expired',
          'the token has expired, or its key was removed',
          webSocketCloseCodes.policyViolation,
        );
      } else if (nowMs - this.#openedAtMs > AUTH_TIMEOUT_MS) {
        const detail = `no token received within ${AUTH_TIMEOUT_MS / 1000} s; ${TOKEN_HINT}`;
        this.fail('unauthorized', detail, webSocketCloseCodes.policyViolation);
      }
      return true;
    }
    // A client whose token is late subscribes without it at first, which is nothing to report.
    if (this.#subscription.isRestricted && nowMs - this.#openedAtMs > AUTH_TIMEOUT_MS)
      policy.restricted.report(this.#address);
    const needsSubscription = this.#mayAutoSubscribe && this.#subscription.isWaiting;
    if (needsSubscription && !this.#isVerifying && nowMs - this.#quietSinceMs > AUTO_SUBSCRIBE_AFTER_MS) {
      this.#handle({ type: 'subscribe', filters: [...DEFAULT_ALERT_FILTERS] });
    }
    return !policy.isPublic || (this.#mayAutoSubscribe && this.#subscription.isWaiting);
  }

  /** Continues the replay once backpressure has eased. */
  drained(): void {
    if (!this.#isClosed && this.#socket.getBufferedAmount() < PAUSE_REPLAY_BYTES) this.#subscription.pump();
  }

  reset(): void {
    if (!this.#isClosed) this.#subscription.reset();
  }

  /** Closes the socket for a server restart, telling the client how long to wait before reconnecting. */
  restart(afterMs: number): void {
    if (this.#isClosed) return;
    this.#sendMessage({ type: 'reconnect', after_ms: afterMs });
    this.#socket.end(webSocketCloseCodes.serviceRestart, 'service restart');
  }

  closed(): void {
    this.#isClosed = true;
    this.#subscription.close();
    if (this.#account !== undefined) this.#context.policy.limits.releaseAccount(this.#account.name);
  }

  fail(code: StreamErrorCode, detail: string, closeCode: number): void {
    if (this.#isClosed) return;
    this.#sendError(code, detail);
    this.#socket.end(closeCode, code);
  }

  send(entry: AlertStreamEntry, matchChange: FilterMatchChange, audience: Audience): boolean {
    if (this.#isClosed) return false;
    if (this.#socket.send(entry.message(matchChange, audience), false, false) === DROPPED) return false;
    return this.#socket.getBufferedAmount() < PAUSE_REPLAY_BYTES;
  }

  join(set: FilterSet): void {
    if (!this.#isClosed) this.#socket.subscribe(set.key);
  }

  leave(set: FilterSet): void {
    if (!this.#isClosed) this.#socket.unsubscribe(set.key);
  }

  onSubscribed(at: StreamCursor): void {
    const notice = this.#subscription.isRestricted ? PUBLIC_VIEW_NOTICE : undefined;
    this.#sendMessage({ type: 'subscribed', ...this.#position(at), notice });
  }

  onLive(at: StreamCursor): void {
    this.#sendMessage({ type: 'live', ...this.#position(at) });
    // Report a disconnected alert stream now rather than at the next heartbeat.
    if (!this.#context.stream.alive) this.#sendMessage({ type: 'heartbeat', ...this.#position(at), live: false });
  }

  onGap(reason: StreamGapReason, at: StreamCursor): void {
    this.#sendMessage({ type: 'gap', reason, ...this.#position(at) });
  }

  onBehind(): void {
    if (!this.#isClosed) this.#socket.end(webSocketCloseCodes.tryAgainLater, 'this server cannot reach Redis');
  }

  #isAuthorized(): boolean {
    return this.#account === undefined ? !this.#needsToken : this.#context.policy.isAuthorized(this.#account);
  }

  /** Handles a message, or queues it while a token is being verified. */
  #handleOrQueue(message: StreamClientMessage): void {
    // The client subscribes explicitly, so the default subscription must not override it.
    if (message.type !== 'authenticate') this.#mayAutoSubscribe = false;
    if (this.#isVerifying) this.#queued.push(message);
    else this.#handle(message);
  }

  #handle(message: StreamClientMessage): void {
    if (message.type === 'authenticate') {
      this.#run(this.#authenticate(message.token));
      return;
    }
    if (!this.#isAuthorized()) {
      const detail = `a token is required: send authenticate first; ${TOKEN_HINT}`;
      this.fail('unauthorized', detail, webSocketCloseCodes.policyViolation);
      return;
    }
    const { type } = message;
    if (type === 'subscribe') this.#run(this.#subscription.subscribe(message.filters, message.resume));
    else this.#run(this.#subscription.resume(message));
  }

  /** Isolates errors: a failure while serving one client closes only that connection. */
  #run(work: Promise<void>): void {
    work.catch((error: unknown) => {
      this.#context.log.error({ err: error }, 'failed to serve a subscriber');
      this.fail('internal-error', 'internal server error', webSocketCloseCodes.internalError);
    });
  }

  async #authenticate(token: string): Promise<void> {
    const { policy } = this.#context;
    if (this.#isResident) {
      const detail = 'this connection is anonymous: send the token as the subprotocol bearer.<token>';
      return this.fail('unauthorized', detail, webSocketCloseCodes.policyViolation);
    }
    if (policy.tokens === undefined) {
      // Clients match on this exact text: do not change it.
      if (policy.isPublic) this.#sendError('invalid-message', 'no token is needed here');
      else this.#sendError('unauthorized', 'this server has no keys to verify tokens, and sends only earthquakes');
      return;
    }
    this.#isVerifying = true;
    const verdict = await policy.tokens.verify(token);
    this.#isVerifying = false;
    policy.observeToken(verdict);
    if (this.#isClosed) return;
    // Clients match on the end of the public server's reply: do not change it.
    if (verdict.ok) this.#setAccount(verdict.account);
    else if (policy.isPublic)
      this.#sendError(verdict.code, `${verdict.detail}; it is ignored because this server is public`);
    else this.fail(verdict.code, verdict.detail, webSocketCloseCodes.policyViolation);
    while (this.#canHandleMessages()) {
      const next = this.#queued.shift();
      if (next === undefined) return;
      this.#handle(next);
    }
  }

  #setAccount(account: AuthenticatedAccount): void {
    const { limits } = this.#context.policy;
    if (this.#account?.name !== account.name) {
      if (!limits.admitAccount(account.name)) {
        return this.fail(
          'too-many-connections',
          'this account has too many connections',
          webSocketCloseCodes.policyViolation,
        );
      }
      if (this.#account !== undefined) limits.releaseAccount(this.#account.name);
    }
    this.#account = account;
    this.#quietSinceMs = performance.now();
    this.#sendMessage({
      type: 'authenticated',
      account: account.name,
      expires_at: new Date(account.expiresAtMs).toISOString(),
      expires_in_s: Math.round((account.expiresAtMs - Date.now()) / 1000),
    });
    this.#subscription.limitTo(account.zones);
  }

  /** A method, because handling a message changes these fields and TypeScript would narrow them. */
  #canHandleMessages(): boolean {
    return !this.#isClosed && !this.#isVerifying;
  }

  #failForFlood(): void {
    this.fail('too-many-messages', 'message rate limit exceeded', webSocketCloseCodes.policyViolation);
  }

  #sendError(code: StreamErrorCode, detail: string): void {
    this.#context.metrics.errors.inc({ code });
    this.#sendMessage({ type: 'error', code, detail });
  }

  #sendMessage(message: StreamServerMessage): void {
    if (!this.#isClosed) this.#socket.send(JSON.stringify(message), false, false);
  }

  #position({ ms, seq }: StreamCursor): { epoch: string; cursor: string } {
    return { epoch: this.#context.stream.window.epoch, cursor: `${ms}-${seq}` };
  }
}
