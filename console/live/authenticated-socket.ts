import type { WebSocketConstructor, WebSocketLike } from '../../clients/js/src/globals.ts';

/**
 * A WebSocket that authenticates in its handshake. It fetches a token first and sends it as a subprotocol, the only
 * handshake header that a browser can set.
 */
export function createAuthenticatedWebSocket(token: () => Promise<string>): WebSocketConstructor {
  return class AuthenticatedSocket implements WebSocketLike {
    onopen: WebSocketLike['onopen'] = null;
    onmessage: WebSocketLike['onmessage'] = null;
    onclose: WebSocketLike['onclose'] = null;
    onerror: WebSocketLike['onerror'] = null;
    #socket: WebSocket | undefined;
    #isClosed = false;

    constructor(url: string, protocols: string[] = []) {
      token().then(
        (text) => {
          if (!this.#isClosed) this.#open(url, [...protocols, `bearer.${text}`]);
        },
        () => {
          if (!this.#isClosed) this.onclose?.({ code: 1006 } as never);
        },
      );
    }

    send(data: string): void {
      this.#socket?.send(data);
    }

    close(code?: number, reason?: string): void {
      this.#isClosed = true;
      this.#socket?.close(code, reason);
    }

    #open(url: string, protocols: string[]): void {
      const socket = new WebSocket(url, protocols);
      socket.onopen = (event) => this.onopen?.(event as never);
      socket.onmessage = (event) => this.onmessage?.(event as never);
      socket.onclose = (event) => this.onclose?.(event as never);
      socket.onerror = (event) => this.onerror?.(event as never);
      this.#socket = socket;
    }
  };
}
