import type { Pool } from 'pg';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';

/** Opens a single connection for one step of `telltale start`. */
export async function withStartPool<T>(url: string, use: (database: Pool) => Promise<T>): Promise<T> {
  const database = openPostgresPool({ url, name: 'start', maxConnections: 1 }, createLogger('start', 'silent'));
  return await use(database).finally(() => closePostgresPool(database));
}
