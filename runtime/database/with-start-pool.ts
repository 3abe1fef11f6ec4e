import type { Pool } from 'pg';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';

/** The embedded database serves one client at a time, and is busiest while the services start. */
const CONNECT_TIMEOUT_MS = 30_000;

/** Opens a single connection for one step of `telltale start`. */
export async function withStartPool<T>(url: string, use: (database: Pool) => Promise<T>): Promise<T> {
  const options = { url, name: 'start', maxConnections: 1, connectTimeoutMs: CONNECT_TIMEOUT_MS };
  const database = openPostgresPool(options, createLogger('start', 'silent'));
  return await use(database).finally(() => closePostgresPool(database));
}
