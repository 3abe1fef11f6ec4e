import type { WebSocketConstructor } from './globals.ts';
import type { AlertFilter, AlertMessage, ErrorCode, GapMessage, Place } from './messages.ts';
import type { TokenOption } from './token-source.ts';

/**
 *   connecting ──hello──▶ catching-up ──live──▶ live
 *       ▲                     │                  │
 *       └────── waiting ◀─────┴── connection lost┘        closed: by close(), for good
 */
export type ClientState = 'connecting' | 'catching-up' | 'live' | 'waiting' | 'closed';

export interface ClientEvents {
  /** An alert transition. Each is emitted once, in stream order. */
  alert: AlertMessage;
  /** Transitions may have been missed: call `active()` for the currently active alerts. */
  gap: GapMessage;
  state: ClientState;
  /** The stream position advanced. Persist it and pass it as the `resume` option after a restart. */
  place: Place;
  /** The filters or the token's access may have changed. Call `active()` for the alerts that now match. */
  filters: readonly AlertFilter[];
  /** False while the server is disconnected from the alert stream, so alerts may be delayed. */
  hearing: boolean;
  /** `isRestricted` changed. */
  restricted: boolean;
  /**
   * A server error or connection failure, from which the client recovers automatically. `public-view`: the filters ask
   * for alerts that need a token, and none is configured.
   */
  problem: {
    readonly code: ErrorCode | 'connection-lost' | 'silent' | 'no-token' | 'public-view';
    readonly detail: string;
  };
}

export interface AlertClientOptions {
  /** WebSocket URL, such as `wss://alerts.example.org/ws/alerts`, or those of several servers of one installation. */
  readonly url: string | readonly string[];
  /** An alert is delivered if it matches any filter. Default: all alerts with status `Actual`. */
  readonly filters?: readonly AlertFilter[];
  /** Access token for every connection. A function is called per connection and shortly before expiry. */
  readonly token?: TokenOption;
  /** Stream position to resume from: later transitions are replayed first. An invalid value causes a `gap` event. */
  readonly resume?: Place | null;
  /** WebSocket implementation for runtimes without one, such as Node 20. Use the `ws` package. */
  readonly WebSocket?: WebSocketConstructor;
}

export type Problem = ClientEvents['problem'];
