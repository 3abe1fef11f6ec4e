import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocketServer, type ServerOptions } from 'ws';
import type { WebSocketBehavior } from '../server-types.ts';
import { PendingUpgrade } from './pending-upgrade.ts';
import { FallbackHttpRequest } from './request.ts';
import { FallbackHttpResponse } from './response.ts';
import { FallbackWebSocket } from './socket.ts';
import type { PubSubTopics } from './topics.ts';

/** Time to wait for the client's close frame, which a broken connection never sends. */
const CLOSE_TIMEOUT_MS = 5000;

/** A WebSocket upgrade request on a socket that node:http has released. */
export interface UpgradeRequest {
  readonly request: IncomingMessage;
  readonly reply: ServerResponse;
  readonly socket: Socket;
  /** Bytes received after the request headers. */
  readonly head: Buffer;
}

/** A WebSocket route, with its user data type erased. */
export interface WebSocketRoute {
  handleUpgrade(upgrade: UpgradeRequest): void;
  checkIdle(): void;
  close(): void;
}

/** Accepts WebSocket upgrades on one path. */
export class FallbackWebSocketRoute<UserData> implements WebSocketRoute {
  readonly #behavior: WebSocketBehavior<UserData>;
  readonly #topics: PubSubTopics;
  readonly #open = new Set<FallbackWebSocket<UserData>>();
  readonly #protocols = new WeakMap<IncomingMessage, string>();
  readonly #server: WebSocketServer;

  constructor(behavior: WebSocketBehavior<UserData>, topics: PubSubTopics) {
    this.#behavior = behavior;
    this.#topics = topics;
    // The types of ws lack its option closeTimeout.
    const options: ServerOptions & { closeTimeout: number } = {
      noServer: true,
      clientTracking: false,
      perMessageDeflate: behavior.compression !== 0 && { serverNoContextTakeover: true, clientNoContextTakeover: true },
      closeTimeout: CLOSE_TIMEOUT_MS,
      maxPayload: behavior.maxPayloadLength,
      handleProtocols: (_offered, request) => this.#protocols.get(request) ?? false,
    };
    this.#server = new WebSocketServer(options);
  }

  handleUpgrade(upgrade: UpgradeRequest): void {
    const { request, reply } = upgrade;
    const context = new PendingUpgrade((userData, protocol) => this.#accept(upgrade, userData as UserData, protocol));
    this.#behavior.upgrade(new FallbackHttpResponse(request, reply), new FallbackHttpRequest(request), context);
  }

  checkIdle(): void {
    const nowMs = performance.now();
    for (const socket of this.#open) socket.checkIdle(nowMs);
  }

  close(): void {
    for (const socket of this.#open) socket.closed();
  }

  #accept({ request, reply, socket, head }: UpgradeRequest, userData: UserData, protocol: string): void {
    reply.detachSocket(socket);
    if (protocol !== '') this.#protocols.set(request, protocol);
    const webSocket = new FallbackWebSocket(this.#behavior, socket, userData, this.#topics);
    this.#open.add(webSocket);
    socket.once('close', () => {
      this.#open.delete(webSocket);
      // Also runs if the client disconnected before the upgrade completed.
      webSocket.closed();
    });
    // All sockets share one compressed frame, so a client that limits its window gets plain ones.
    const hasFullWindow = request.headers['sec-websocket-extensions']?.includes('server_max_window_bits') !== true;
    this.#server.handleUpgrade(request, socket, head, (connection) =>
      webSocket.open(connection, hasFullWindow && connection.extensions.includes('permessage-deflate')),
    );
    if (socket.destroyed) webSocket.closed();
  }
}
