import { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { Logger } from '../log/logger.ts';
import { SessionOptionsPool } from './session-pool.ts';
import { stretchable } from '../lifecycle/deadlines.ts';

export interface PostgresOptions {
  readonly url: string;
  readonly name: string;
  readonly maxConnections: number;
  readonly connectTimeoutMs?: number;
  /** Server-side statement timeout. The client times out slightly later, in case the server is unreachable. */
  readonly statementTimeoutMs?: number;
}

export const NO_TIMEOUT = 0;
/** Shorter than the shutdown deadline, so that an unresponsive database cannot delay shutdown. */
const CONNECT_TIMEOUT_MS = 3000;
/** A batch takes well under a second; a statement this slow is waiting on a lock or a network partition. */
const STATEMENT_TIMEOUT_MS = 20_000;
const READ_TIMEOUT_MARGIN_MS = 2000;
/** Longer than the pauses of the periodic queries, which would otherwise log in again each time. */
const IDLE_TIMEOUT_MS = 65_000;
/** Grace period for closing connections before their sockets are destroyed. */
const CLOSE_GRACE_MS = 500;

const socketsOf = new WeakMap<Pool, Set<Socket>>();

/**
 * Opens a connection pool whose sessions use UTC. Prepare statements only with `queryPrepared`: poolers and the embedded
 * database share sessions between clients, so names would collide.
 */
export function openPostgresPool(options: PostgresOptions, log: Logger): Pool {
  const statementTimeoutMs = stretchable(options.statementTimeoutMs ?? STATEMENT_TIMEOUT_MS);
  const sockets = new Set<Socket>();
  // Index lookups across many partitions look expensive to the planner, and compiling them takes longer than running them.
  const sessionOptions = `-c TimeZone=UTC -c jit=off -c statement_timeout=${statementTimeoutMs}`;
  const pool = new SessionOptionsPool(options.url, sessionOptions, {
    stream: () => {
      const socket = new Socket();
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
      return socket;
    },
    application_name: options.name,
    max: options.maxConnections,
    connectionTimeoutMillis: stretchable(options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS),
    query_timeout: statementTimeoutMs === NO_TIMEOUT ? NO_TIMEOUT : statementTimeoutMs + READ_TIMEOUT_MARGIN_MS,
    idleTimeoutMillis: IDLE_TIMEOUT_MS,
    keepAlive: true,
  });
  socketsOf.set(pool, sockets);
  // The pool replaces a broken idle connection on next use. Without a listener the error would crash the process.
  pool.on('error', (error) => log.warn({ err: error }, 'an idle database connection failed'));
  return pool;
}

/** Closes a pool, destroying any sockets that an unresponsive server leaves open. */
export async function closePostgresPool(pool: Pool): Promise<void> {
  const ended = pool.end();
  await Promise.race([ended, delay(CLOSE_GRACE_MS, undefined, { ref: false })]);
  for (const socket of socketsOf.get(pool) ?? []) socket.destroy();
  await ended;
}
