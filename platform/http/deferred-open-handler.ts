import type { HttpResponse, WebSocket } from './server-types.ts';

/**
 * Runs a WebSocket's open handler after `cork` has returned. After an asynchronous upgrade, uWebSockets' `cork` reads the
 * freed HTTP state, and may close the new socket if the open handler has reused that memory:
 * https://github.com/uNetworking/uWebSockets/pull/1929
 *
 * Another thread can still reuse that memory. The socket then closes before its first message, and the client must reconnect.
 */
export class DeferredOpenHandler<Data> {
  readonly #pending = new Set<WebSocket<Data>>();
  readonly #onOpen: (socket: WebSocket<Data>) => void;
  /** The route's `open` callback. A bound built-in, because even compiling a function allocates native memory. */
  readonly open: (socket: WebSocket<Data>) => void = this.#pending.add.bind(this.#pending);

  constructor(onOpen: (socket: WebSocket<Data>) => void) {
    this.#onOpen = onOpen;
  }

  upgrade(response: HttpResponse, ...args: Parameters<HttpResponse['upgrade']>): void {
    response.cork(() => response.upgrade(...args));
    for (const socket of this.#pending) {
      this.#pending.delete(socket);
      this.#onOpen(socket);
    }
  }

  /** Call from the route's `close` callback: a socket can close during its upgrade. */
  forget(socket: WebSocket<Data>): void {
    this.#pending.delete(socket);
  }
}
