import type { Pool } from 'pg';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { insertRequestLogEntries, type RequestLogEntry } from '../../platform/postgres/request-store.ts';
import type { WorkerStores } from './worker-stores.ts';

const REQUEST: RequestLogEntry = {
  atMs: 0,
  id: 1,
  address: '203.0.113.7',
  method: 'GET',
  route: null,
  probe: null,
  status: 200,
  refused: false,
  who: null,
  tried: null,
  country: null,
  city: null,
  times: 1,
};

/** All that the API has written down, a text for each row; nothing when the database is away. */
export async function readRequestLog(database: Pool): Promise<readonly string[]> {
  const { rows } = await database
    .query<{ row: string }>('SELECT r::text AS row FROM api_requests r')
    .catch(() => ({ rows: [] }));
  return rows.map(({ row }) => row);
}

/** What the API would have written down. */
export async function keepRequests(
  { database }: Pick<WorkerStores, 'database'>,
  ...requests: readonly Partial<RequestLogEntry>[]
): Promise<void> {
  const kept = requests.map((request) => ({ ...REQUEST, atMs: Date.now(), ...request }));
  await new PartitionCreator(database).ensureFor(
    'api_requests',
    kept.map(({ atMs }) => atMs * 1000),
  );
  await insertRequestLogEntries(database, kept);
}
