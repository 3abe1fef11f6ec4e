import { readFileSync } from 'node:fs';
import { createServer, IncomingMessage, ServerResponse, type Server, type ServerOptions } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { lingeringClose } from '../lingering-close.ts';
import type { HttpHandler, HttpResponse, TemplatedApp, WebSocketBehavior } from '../server-types.ts';
import type { TlsFiles } from '../tls-files.ts';
import { isResponding, isWebSocketUpgrade, onWebSocketUpgrade } from '../websocket-upgrade.ts';
import { rejectConnection, rejectHttpVersion } from './reject-connection.ts';
import { FallbackHttpRequest, type RequestHead } from './request.ts';
import { FallbackHttpResponse } from './response.ts';
import { HttpRouter } from './routes.ts';
import { listenOnSharedPort, type SharedPortListener } from './shared-port.ts';
import { WebSocketMessage } from './message.ts';
import { FallbackWebSocketRoute, type WebSocketRoute } from './socket-route.ts';
import { PubSubTopics } from './topics.ts';

/** Time allowed for the headers of the next request on a connection. */
const HEADERS_TIMEOUT_MS = 10_000;
const SWEEP_INTERVAL_MS = 1000;
/** Header size limit. Services apply stricter limits of their own. */
const MAX_HEAD_BYTES = 16 * 1024;
const MAX_FIELDS = 100;

interface ParserError extends Error {
  readonly code?: string;
  /** The bytes that the parser read last. */
  readonly rawPacket?: Buffer;
}

/**
 * Implements the subset of uWebSockets.js that we use on node:http and ws, with the same strictness: HTTP/1.1 only, no
 * pipelining, and nothing served after a closing response.
 */
export class FallbackHttpApp implements TemplatedApp {
  readonly #server: Server;
  readonly #routes = new HttpRouter();
  readonly #socketRoutes = new Map<string, WebSocketRoute>();
  readonly #topics = new PubSubTopics();
  readonly #connections = new Set<Socket>();
  /** The latest response on each connection. */
  readonly #responses = new WeakMap<Socket, FallbackHttpResponse>();
  /** Monotonic time since which each connection has been waiting for request headers. */
  readonly #idleSinceMs = new Map<Socket, number>();
  readonly #rejected = new WeakSet<Socket>();
  readonly #listeners: SharedPortListener[] = [];
  readonly #timer: NodeJS.Timeout;
  #onConnectionChange: ((response: HttpResponse, change: unknown) => void) | undefined;

  constructor(tls?: TlsFiles) {
    const server = openServer(tls, (request) => this.#socketRouteOf(request) !== undefined);
    this.#server = server;
    // Disables Node's silent truncation of headers; `#receive` enforces MAX_FIELDS instead.
    server.maxHeadersCount = 0;
    server.on(tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => this.#onConnection(socket));
    server.on('request', (request: IncomingMessage, response: ServerResponse) => this.#receive(request, response));
    server.on('checkExpectation', (request: IncomingMessage, response: ServerResponse) =>
      this.#receive(request, response),
    );
    onWebSocketUpgrade(server, (request, socket, head) => this.#upgrade(request, socket, head));
    server.on('clientError', (error: ParserError, socket) => {
      if (socket instanceof Socket) this.#handleError(error, socket);
    });
    this.#timer = setInterval(() => this.#sweep(), SWEEP_INTERVAL_MS);
    this.#timer.unref();
  }

  get(pattern: string, handler: HttpHandler): this {
    return this.#route('GET', pattern, handler);
  }

  options(pattern: string, handler: HttpHandler): this {
    return this.#route('OPTIONS', pattern, handler);
  }

  any(pattern: string, handler: HttpHandler): this {
    return this.#route(undefined, pattern, handler);
  }

  ws<UserData>(path: string, behavior: WebSocketBehavior<UserData>): this {
    this.#socketRoutes.set(path, new FallbackWebSocketRoute(behavior, this.#topics));
    return this;
  }

  publish(topic: string, message: string, isBinary = false, compress = false): boolean {
    return this.#topics.publish(topic, new WebSocketMessage(message, isBinary, compress));
  }

  filter(callback: (response: HttpResponse, change: unknown) => void): this {
    this.#onConnectionChange = callback;
    return this;
  }

  /** @param options 1 for exclusive use of the port */
  listen(host: string, port: number, options: number, callback: (listening: SharedPortListener | false) => void): this {
    const accept = (socket: Socket) => this.#server.emit('connection', socket);
    listenOnSharedPort(host, port, options === 1, accept, (listener) => {
      if (listener !== false) this.#listeners.push(listener);
      callback(listener);
    });
    return this;
  }

  close(): this {
    clearInterval(this.#timer);
    for (const listener of this.#listeners) listener.close();
    for (const route of this.#socketRoutes.values()) route.close();
    for (const socket of this.#connections) lingeringClose(socket);
    return this;
  }

  #route(method: string | undefined, pattern: string, handler: HttpHandler): this {
    this.#routes.add(method, pattern, handler);
    return this;
  }

  #onConnection(socket: Socket): void {
    this.#connections.add(socket);
    this.#idleSinceMs.set(socket, performance.now());
    // node:http calls this after a closing response. The default would reset a client that is still sending.
    socket.destroySoon = () => lingeringClose(socket);
    socket.on('error', () => undefined);
    // Placeholder: our filter callbacks ignore the response argument.
    const placeholder = {} as HttpResponse;
    this.#onConnectionChange?.(placeholder, 1);
    socket.once('close', () => {
      this.#connections.delete(socket);
      this.#idleSinceMs.delete(socket);
      this.#onConnectionChange?.(placeholder, -1);
    });
  }

  #receive(request: IncomingMessage, reply: ServerResponse): void {
    const { socket } = request;
    const previous = this.#responses.get(socket);
    if (previous?.isLast === true || this.#rejected.has(socket)) {
      request.resume();
      return;
    }
    // Pipelining is not supported.
    if (previous?.isFinished === false) {
      socket.destroy();
      return;
    }
    this.#idleSinceMs.delete(socket);
    reply.once('finish', () => {
      if (!socket.destroyed) this.#idleSinceMs.set(socket, performance.now());
    });
    if (request.httpVersion !== '1.1') {
      this.#rejected.add(socket);
      rejectHttpVersion(socket);
    } else if (request.url?.startsWith('/') !== true) {
      this.#reject(socket, 'malformed-request', 'the target of a request begins with a slash');
    } else if (request.rawHeaders.length > 2 * MAX_FIELDS) {
      this.#reject(socket, 'headers-too-large', `at most ${MAX_FIELDS} header fields`);
    } else this.#serve(request, new FallbackHttpResponse(request, reply));
  }

  #serve(head: RequestHead & IncomingMessage, response: FallbackHttpResponse): void {
    this.#responses.set(head.socket, response);
    const request = new FallbackHttpRequest(head);
    const route = this.#routes.find(request.getCaseSensitiveMethod(), request.getUrl());
    if (route === undefined) {
      response.close();
      return;
    }
    request.parameters = route.parameters;
    route.handler(response, request);
  }

  #socketRouteOf(request: IncomingMessage): WebSocketRoute | undefined {
    return this.#socketRoutes.get(new FallbackHttpRequest(request).getUrl());
  }

  #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    this.#idleSinceMs.delete(socket);
    this.#socketRouteOf(request)?.handleUpgrade({ request, reply: openReply(request, socket), socket, head });
  }

  #handleError(error: ParserError, socket: Socket): void {
    if (this.#rejected.has(socket) || this.#responses.get(socket)?.isLast === true) return;
    if (!socket.writable || this.#responses.get(socket)?.isFinished === false) {
      socket.destroy();
      return;
    }
    switch (error.code) {
      case 'HPE_INVALID_METHOD':
        this.#serveUnknownMethod(error, socket);
        return;
      case 'HPE_HEADER_OVERFLOW':
        this.#reject(socket, 'headers-too-large', `at most ${MAX_HEAD_BYTES} bytes of header fields`);
        return;
      case 'HPE_INVALID_VERSION':
        this.#rejected.add(socket);
        rejectHttpVersion(socket);
        return;
      default:
        if (error.code?.startsWith('HPE_') !== true) socket.destroy();
        else this.#reject(socket, 'malformed-request', 'this is not valid HTTP/1.1 (RFC 9112)');
    }
  }

  /** Node's parser rejects unknown methods. Pass them to the route instead, so that it can respond with 405. */
  #serveUnknownMethod({ rawPacket }: ParserError, socket: Socket): void {
    // The request is pipelined, so the packet begins with an earlier one, whose response still owns the socket.
    if (isResponding(socket)) {
      this.#rejected.add(socket);
      lingeringClose(socket);
      return;
    }
    const line = /^([\w!#$%&'*+.^`|~-]+) (\/\S*) HTTP\/1\.1\r\n/.exec(
      rawPacket?.toString('latin1', 0, MAX_HEAD_BYTES) ?? '',
    );
    if (line === null) {
      this.#reject(socket, 'malformed-request', 'this is not valid HTTP/1.1 (RFC 9112)');
      return;
    }
    const request = Object.assign(new IncomingMessage(socket), {
      method: line[1],
      url: line[2],
      httpVersion: '1.1',
      httpVersionMajor: 1,
      httpVersionMinor: 1,
    });
    this.#rejected.add(socket);
    this.#serve(request, new FallbackHttpResponse(request, openReply(request, socket)));
  }

  #reject(socket: Socket, code: 'malformed-request' | 'headers-too-large', detail: string): void {
    this.#rejected.add(socket);
    rejectConnection(socket, code, detail);
  }

  #sweep(): void {
    const beforeMs = performance.now() - HEADERS_TIMEOUT_MS;
    for (const [socket, sinceMs] of this.#idleSinceMs) {
      // The map is in insertion order, so the remaining connections are newer.
      if (sinceMs > beforeMs) break;
      socket.destroy();
    }
    for (const route of this.#socketRoutes.values()) route.checkIdle();
  }
}

/** Creates a response outside node:http's request handling. The connection closes after it. */
function openReply(request: IncomingMessage, socket: Socket): ServerResponse {
  const reply = new ServerResponse(request);
  reply.shouldKeepAlive = false;
  reply.assignSocket(socket);
  reply.once('finish', () => lingeringClose(socket));
  return reply;
}

function openServer(tls: TlsFiles | undefined, hasSocketRoute: (request: IncomingMessage) => boolean): Server {
  const options: ServerOptions = {
    shouldUpgradeCallback: (request) => isWebSocketUpgrade(request) && hasSocketRoute(request),
    maxHeaderSize: MAX_HEAD_BYTES,
    headersTimeout: 0,
    requestTimeout: 0,
    keepAliveTimeout: 0,
  };
  if (tls === undefined) return createServer(options);
  const { certPath, keyPath, clientCaPath } = tls;
  const server = createTlsServer({
    ...options,
    cert: readFileSync(certPath),
    key: readFileSync(keyPath),
    ...(clientCaPath !== undefined && { ca: readFileSync(clientCaPath), requestCert: true, rejectUnauthorized: false }),
  });
  // A client certificate is optional, but one from an untrusted CA is rejected.
  server.prependListener('secureConnection', (socket: TLSSocket) => {
    if (clientCaPath === undefined || socket.authorized) return;
    if (Object.keys(socket.getPeerCertificate()).length > 0) socket.destroy();
  });
  return server;
}
