import type { WebSocketConstructor, WebSocketLike } from './globals.ts';
import type { ClientMessage } from './messages.ts';

const SUBPROTOCOL = 'telltale.v1';
/** WebSocket close code for a connection that ended without a close frame. */
const ABNORMAL_CLOSURE = 1006;

export interface ConnectionEvents {
  readonly received: (data: unknown) => void;
  readonly closed: (code: number) => void;
}

/** Holds one WebSocket at a time and ignores late events from earlier sockets. */
export class Connection {
  readonly #WebSocket: WebSocketConstructor;
  #socket: WebSocketLike | undefined;

  constructor(implementation: WebSocketConstructor) {
    this.#WebSocket = implementation;
  }

  /** @throws if the URL is invalid */
  open(url: string, { received, closed }: ConnectionEvents): void {
    const socket = new this.#WebSocket(url, [SUBPROTOCOL]);
    this.#socket = socket;
    const ifCurrent = (action: (event: { readonly data?: unknown; readonly code?: number }) => void) => {
      return (event: never): void => {
        if (this.#socket === socket) action(event);
      };
    };
    socket.onmessage = ifCurrent(({ data }) => received(data));
    socket.onclose = ifCurrent(({ code }) => closed(code ?? ABNORMAL_CLOSURE));
    // Every error event is followed by a close event, which handles it.
    socket.onerror = () => undefined;
  }

  /** Returns a function that reports whether the current socket is still in use. */
  watch(): () => boolean {
    const socket = this.#socket;
    return () => socket !== undefined && this.#socket === socket;
  }

  send(message: ClientMessage): void {
    try {
      this.#socket?.send(JSON.stringify(message));
    } catch {
      // The socket is closing; its close event handles the failure.
    }
  }

  close(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    try {
      socket?.close(1000);
    } catch {
      // The socket is not open yet or is already closed.
    }
  }
}
