import pg from 'pg';
import { migrate } from '../../platform/postgres/migrate.ts';
import { choosePostgresInstallation } from '../../scripts/postgres/find-postgres.ts';
import { openTemporaryPostgres, type TemporaryPostgres } from '../../scripts/postgres/private-cluster.ts';
import type { BenchContext } from './bench.ts';
import { openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { createLogger } from '../../platform/log/logger.ts';

const DURABLE = { fsync: 'on', synchronous_commit: 'on', full_page_writes: 'on' };

/** Starts a private PostgreSQL, which syncs every commit if `durable`. */
export function openBenchPostgres(
  { guard, durable = false }: Pick<BenchContext, 'guard' | 'durable'>,
  settings: Readonly<Record<string, string>> = {},
): Promise<TemporaryPostgres> {
  return openTemporaryPostgres(choosePostgresInstallation(), guard, { ...(durable && DURABLE), ...settings });
}

export async function createBenchDatabase(cluster: TemporaryPostgres, name: string): Promise<string> {
  await administer(cluster, `CREATE DATABASE ${name}`);
  await migrate(cluster.url(name), () => undefined);
  return cluster.url(name);
}

export async function dropBenchDatabase(cluster: TemporaryPostgres, name: string): Promise<void> {
  await administer(cluster, `DROP DATABASE ${name} WITH (FORCE)`);
}

async function administer(cluster: TemporaryPostgres, sql: string): Promise<void> {
  const admin = new pg.Client({ connectionString: cluster.url('postgres') });
  await admin.connect();
  try {
    await admin.query(sql);
  } finally {
    await admin.end();
  }
}

export function connectBenchDatabase(url: string): pg.Pool {
  return openPostgresPool({ url, name: 'bench', maxConnections: 1 }, createLogger('bench', 'silent'));
}
