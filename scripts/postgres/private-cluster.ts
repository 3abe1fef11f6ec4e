import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startPostgresServer, type PostgresServer } from '../../testbed/stack/postgres-server.ts';
import type { PostgresInstallation } from './find-postgres.ts';

export type TemporaryPostgres = PostgresServer;

export function openTemporaryPostgres(
  installation: PostgresInstallation,
  guard: OrphanProcessGuard,
  settings?: Readonly<Record<string, string>>,
  parent?: string,
): Promise<TemporaryPostgres> {
  return startPostgresServer({ installation, settings, parent }, { guard });
}
