import type { Problem } from './client-types.ts';
import type { Connection, ConnectionHandlers } from './connection.ts';
import type { ServerMessage } from './messages.ts';
import { Timers } from './timers.ts';
import { TokenSource, type TokenOption } from './token-source.ts';

/** A slow token service must not hold up alerts that need no token. */
const OPTIONAL_TOKEN_WAIT_MS = 500;
const REPORT_LATE_AFTER_MS = 3000;
/** A token function that has not returned by then is called again. */
const REQUEST_TIMEOUT_MS = 30_000;
const RENEW_BEFORE_MS = 30_000;
const MIN_RENEW_DELAY_MS = 1000;
const MAX_TIMER_MS = 2_000_000_000;
/** Error details from a public server that was sent a token. The subscription continues in both cases. */
const TOKEN_NOT_NEEDED = 'no token is needed here';
const TOKEN_IGNORED = 'it is ignored because this server is public';
const TOKEN_REQUIRED = 'the server requires a token: set the option token';

export interface AuthenticatorHost {
  readonly open: (handlers: ConnectionHandlers) => Connection;
  /** The client can subscribe on this connection. If it is a new one, it replaces the current one. */
  readonly ready: (connection: Connection) => void;
  /** A required token is unavailable, so the connection is useless. */
  readonly failed: (problem: Problem) => void;
  readonly report: (problem: Problem) => void;
}

/**
 * Sends and renews the client's token. If an optional token is late, the connection proceeds anonymously. The server
 * replays a position only once per connection, so a late token goes to a second one, which takes over once it is accepted.
 */
export class Authenticator {
  readonly #tokens: TokenSource;
  readonly #host: AuthenticatorHost;
  readonly #timers = new Timers<'wait' | 'late' | 'request'>();
  #connection: Connection | undefined;
  #replacement: Connection | undefined;
  #phase: 'required' | 'optional' | 'anonymous' | 'ready' | undefined;
  /** The current connection's token; undefined if it has none. */
  #token: string | undefined;
  /** True after a token ended a connection. The next is tried on a second one, because it may fail as well. */
  #wasRefused = false;
  #requestCount = 0;
  /** The number of the newest request that returned a token. */
  #lastAnswered = 0;

  constructor(option: TokenOption | undefined, host: AuthenticatorHost) {
    this.#tokens = new TokenSource(option);
    this.#host = host;
  }

  get hasToken(): boolean {
    return this.#tokens.isConfigured;
  }

  /** True if the current connection proceeded without the configured token. */
  get isAnonymous(): boolean {
    return this.#phase === 'anonymous';
  }

  /** A token for an HTTP request. It is the connection's, so that both have the same access. */
  async getToken(): Promise<string | undefined> {
    return this.#phase === 'ready' ? this.#token : await this.#tokens.get();
  }

  /** Call it on `hello`. */
  start(connection: Connection, isRequired: boolean): void {
    this.#connection = connection;
    this.#phase = isRequired ? 'required' : 'optional';
    if (!isRequired && !this.hasToken) return this.#proceed(connection, 'ready');
    if (!isRequired && this.#wasRefused) this.#proceed(connection, 'anonymous');
    else if (!isRequired) {
      this.#timers.start('wait', OPTIONAL_TOKEN_WAIT_MS, () => this.#proceed(connection, 'anonymous'));
      this.#timers.start('late', REPORT_LATE_AFTER_MS, () =>
        this.#host.report({ code: 'no-token', detail: 'the token is late: only public alerts arrive' }),
      );
    }
    // A listener may have closed the client.
    if (this.#connection === connection) void this.#request();
  }

  stop(): void {
    this.#timers.stopAll();
    this.#replacement?.close();
    this.#connection = this.#replacement = this.#phase = this.#token = undefined;
  }

  /** Calls the token function now. Without a connection, the next one does. */
  refresh(): void {
    if (this.#connection === undefined || !this.#tokens.isRenewable) return;
    // Its token may be that of a user who has signed out since.
    this.#replacement?.close();
    this.#replacement = undefined;
    void this.#request();
  }

  /** Refreshes a connection that has no token. */
  retryNow(): void {
    const hasProceeded = this.#phase === 'ready' || this.isAnonymous;
    if (hasProceeded && this.#token === undefined && this.#replacement === undefined) this.refresh();
  }

  onAuthenticated(expiresInS: number): void {
    if (this.#connection === undefined || this.isAnonymous) return;
    this.#tokens.markAccepted();
    if (this.#tokens.isRenewable) {
      const leftMs = expiresInS * 1000;
      this.#requestAfter(Math.min(MAX_TIMER_MS, Math.max(MIN_RENEW_DELAY_MS, leftMs / 2, leftMs - RENEW_BEFORE_MS)));
    }
    // A custom WebSocket class may have sent a token in its handshake.
    if (this.#phase !== 'ready') this.#proceed(this.#connection, 'ready');
  }

  /** Records a rejected token. Returns false for a reply that is no problem. */
  onError({ code, detail }: Problem): boolean {
    const isRejection = (code === 'token-expired' || code === 'unauthorized') && !detail.endsWith(TOKEN_IGNORED);
    if (isRejection) this.#tokens.markRejected();
    if (isRejection || code === 'too-many-connections') this.#wasRefused = true;
    return detail !== TOKEN_NOT_NEEDED;
  }

  async #request(): Promise<void> {
    const number = (this.#requestCount += 1);
    this.#requestAfter(REQUEST_TIMEOUT_MS);
    try {
      const token = await this.#tokens.get();
      if (token === undefined && this.#phase === 'required') throw new Error(TOKEN_REQUIRED);
      // Sending it again would end the connection, and with it the alerts that need no token.
      if (token !== undefined && this.#phase !== 'required' && this.#tokens.isRejected(token)) {
        throw new Error('the server rejected this token: supply a new one');
      }
      // A token requested for an earlier connection is used too: a slow function might otherwise never be in time.
      if (number < this.#lastAnswered) return;
      this.#lastAnswered = number;
      this.#use(token);
    } catch (error) {
      if (number !== this.#requestCount) return;
      this.#retry({ code: 'no-token', detail: error instanceof Error ? error.message : String(error) });
    }
  }

  #use(token: string | undefined): void {
    const connection = this.#connection;
    if (connection === undefined || this.#replacement !== undefined) return;
    this.#timers.stop('request');
    // A connection can neither replay again nor give up its token.
    if (this.isAnonymous || (token === undefined && this.#token !== undefined)) return this.#openReplacement(token);
    if (token !== undefined) this.#send(connection, token);
    this.#token = token;
    if (this.#phase !== 'ready') this.#proceed(connection, 'ready');
  }

  /** An open connection survives a failure: it is anonymous, or valid until the old token expires. */
  #retry(problem: Problem): void {
    if (this.#connection === undefined) return;
    if (this.#phase === 'required') return this.#host.failed(problem);
    this.#timers.stop('late');
    this.#requestAfter(this.#tokens.backoff.next());
    if (this.#phase === 'optional') this.#proceed(this.#connection, 'anonymous');
    this.#host.report(problem);
  }

  #openReplacement(token: string | undefined): void {
    const lost = (problem: Problem): void => {
      replacement.close();
      this.#replacement = undefined;
      this.onError(problem);
      this.#retry({ code: 'no-token', detail: `the new token was not applied: ${problem.detail}` });
    };
    const received = (message: ServerMessage): void => {
      if (message.type === 'hello') {
        if (token !== undefined) return this.#send(replacement, token);
        if (message.token_required) return this.#host.failed({ code: 'no-token', detail: TOKEN_REQUIRED });
      } else if (message.type === 'error') {
        if (!isFromPublicServer(message)) return lost(message);
      } else if (message.type !== 'authenticated') return;
      this.#replacement = undefined;
      this.#token = token;
      this.#proceed(replacement, 'ready');
      if (message.type === 'authenticated') this.onAuthenticated(message.expires_in_s);
    };
    const replacement = this.#host.open({ received, lost });
    this.#replacement = replacement;
  }

  #send(connection: Connection, token: string): void {
    this.#tokens.markSent(token);
    connection.send({ type: 'authenticate', token });
  }

  #proceed(connection: Connection, phase: 'anonymous' | 'ready'): void {
    this.#timers.stop('wait');
    if (phase === 'ready') {
      this.#timers.stop('late');
      this.#wasRefused = false;
    }
    this.#connection = connection;
    this.#phase = phase;
    this.#host.ready(connection);
  }

  #requestAfter(ms: number): void {
    this.#timers.start('request', ms, () => void this.#request());
  }
}

function isFromPublicServer({ detail }: Problem): boolean {
  return detail === TOKEN_NOT_NEEDED || detail.endsWith(TOKEN_IGNORED);
}
