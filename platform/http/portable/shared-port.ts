import { createServer, type Server, type Socket } from 'node:net';

type ConnectionHandler = (socket: Socket) => void;

/** Process-wide registry of listening ports. */
const ports = new Map<string, SharedPort>();

/** One listener shared by several apps. New connections go to the most recently added app. */
class SharedPort {
  readonly handlers: ConnectionHandler[] = [];
  readonly server: Server;

  constructor() {
    this.server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      const handler = this.handlers.at(-1);
      if (handler === undefined) socket.destroy();
      else handler(socket);
    });
  }
}

/** One app's registration on a shared port. */
export class SharedPortListener {
  readonly #name: string;
  readonly #handler: ConnectionHandler;

  constructor(name: string, handler: ConnectionHandler) {
    this.#name = name;
    this.#handler = handler;
  }

  close(): void {
    const port = ports.get(this.#name);
    const at = port?.handlers.indexOf(this.#handler) ?? -1;
    if (port === undefined || at < 0) return;
    port.handlers.splice(at, 1);
    if (port.handlers.length > 0) return;
    port.server.close();
    ports.delete(this.#name);
  }
}

/** Calls back with false if the port is unavailable. */
export function listenOnSharedPort(
  host: string,
  port: number,
  isExclusive: boolean,
  handler: ConnectionHandler,
  callback: (listening: SharedPortListener | false) => void,
): void {
  const name = `${host} ${port}`;
  const existing = ports.get(name);
  if (existing !== undefined) {
    if (!isExclusive) existing.handlers.push(handler);
    callback(!isExclusive && new SharedPortListener(name, handler));
    return;
  }
  const opened = new SharedPort();
  opened.handlers.push(handler);
  opened.server.once('error', () => callback(false));
  opened.server.listen({ host, port }, () => {
    ports.set(name, opened);
    callback(new SharedPortListener(name, handler));
  });
}
