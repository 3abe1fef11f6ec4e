import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { PGlite } from '@electric-sql/pglite';
import { SharedSession } from './shared-session.ts';
import { encodeFatalError, MessageReader, type FrontendMessage } from './wire-protocol.ts';

/** Room for all services' pools. Connections are cheap, because PGlite runs one statement at a time. */
const MAX_CONNECTIONS = 100;
/** How long a client may be silent before its login, or while it holds the session and so blocks all others. */
const STALL_TIMEOUT_MS = 60_000;

const TOO_MANY_CONNECTIONS = encodeFatalError('53300', 'sorry, too many clients already');
const PROTOCOL_VIOLATION = encodeFatalError('08P01', 'invalid frontend message');

export interface DatabaseListener {
  /** Disconnects all clients, and rolls back what they have left unfinished. */
  close(): Promise<void>;
}

/**
 * Serves PGlite on a loopback port.
 * @param onFault called if PGlite itself throws, after which the state of its session is unknown
 */
export async function serveDatabase(
  db: PGlite,
  port: number,
  onFault: (error: unknown) => void,
): Promise<DatabaseListener> {
  const session = new SharedSession(db);
  const greeting = await session.logIn();
  const clients = new Map<Socket, Promise<void>>();
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => undefined);
    const served = serveClient(socket, session, clients.size < MAX_CONNECTIONS ? greeting : TOO_MANY_CONNECTIONS)
      .then(() => session.leave(socket))
      .catch(onFault)
      .finally(() => clients.delete(socket));
    clients.set(socket, served);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    close: async () => {
      server.close();
      for (const socket of clients.keys()) socket.destroy();
      await Promise.all(clients.values());
    },
  };
}

/** Returns once the connection has ended. */
async function serveClient(socket: Socket, session: SharedSession, greeting: Buffer): Promise<void> {
  const reader = new MessageReader();
  let isLoggedIn = false;
  /** Held back until the client expects a reply, so that one that stalls or dies before then never holds the session. */
  const batch: FrontendMessage[] = [];
  const mayIdle = (): boolean => isLoggedIn && !session.isHeldBy(socket);
  for await (const chunk of receive(socket, mayIdle)) {
    for (const message of reader.read(chunk)) {
      switch (message.type) {
        case 'encryption':
          socket.write('N');
          break;
        case 'startup':
          socket.write(greeting);
          if (greeting === TOO_MANY_CONNECTIONS) return;
          isLoggedIn = true;
          break;
        case 'invalid':
          socket.write(PROTOCOL_VIOLATION);
          return;
        // Terminate, and a request to cancel a statement, which PGlite cannot interrupt.
        case 'X':
        case 'cancel':
          return;
        // The rest of a COPY that has already failed.
        case 'd':
        case 'c':
        case 'f':
          break;
        // Query, FunctionCall, Sync and Flush.
        case 'Q':
        case 'F':
        case 'S':
        case 'H':
          await session.run(socket, [...batch.splice(0), message]);
          break;
        default:
          batch.push(message);
      }
    }
  }
}

/** Yields a client's bytes until it disconnects or stalls. Destroys the socket when the iteration ends. */
async function* receive(socket: Socket, mayIdle: () => boolean): AsyncGenerator<Buffer> {
  const startTimer = () => (mayIdle() ? undefined : setTimeout(() => socket.destroy(), STALL_TIMEOUT_MS));
  let timer = startTimer();
  try {
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      clearTimeout(timer);
      yield chunk;
      timer = startTimer();
      // The replies to a client that sends without reading would fill the memory.
      if (socket.writableNeedDrain) await untilDrained(socket);
    }
  } catch {
    // A reset ends the connection like a regular close.
  } finally {
    clearTimeout(timer);
  }
}

function untilDrained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      socket.off('drain', done).off('close', done);
      resolve();
    };
    socket.on('drain', done).on('close', done);
  });
}
