import type { Pool } from 'pg';
import type { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { PoolMetrics } from '../../platform/postgres/pool-metrics.ts';
import { endPostgres, openPostgres } from '../../platform/postgres/open-postgres.ts';

/** Pools of one database. Whoever waits for a connection waits for others of the same kind alone. */
export interface WorkerDatabases {
  /** Everything that is written but readings, which have a pool of their own: nothing that is slow may keep them from being stored. */
  readonly write: Pool;
  /** What is read for its own sake, such as the registry, which may be large. */
  readonly read: Pool;
}

interface DatabaseCollaborators {
  readonly log: Logger;
  readonly resources: ResourceStack;
  readonly metrics: PoolMetrics;
}

export const WRITE_CONNECTIONS = 3;
export const READ_CONNECTIONS = 2;

export function openWorkerDatabases(url: string, { log, resources, metrics }: DatabaseCollaborators): WorkerDatabases {
  const open = (kind: string, maxConnections: number): Pool => {
    const pool = openPostgres({ url, name: `telltale-worker-${kind}`, maxConnections }, log);
    metrics.watch(kind, pool);
    resources.defer(`database, ${kind}`, () => endPostgres(pool));
    return pool;
  };
  return {
    write: open('write', WRITE_CONNECTIONS),
    read: open('read', READ_CONNECTIONS),
  };
}
