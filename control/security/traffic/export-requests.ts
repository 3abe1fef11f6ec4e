import type { LoggedRequest, RequestLogFilter } from '../../../contracts/api/security.ts';
import { accept } from '../../../core/result.ts';
import { formatCsvLine } from '../../../core/text/format-csv.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadRequests, parseRequestFilter, toLoggedRequest, type RequestLogCursor } from './list-requests.ts';

const BATCH_SIZE = 2000;
const MAX_ROWS = 100_000;
const COLUMNS = [
  'at',
  'address',
  'country',
  'city',
  'who',
  'method',
  'route',
  'probe',
  'status',
  'times',
  'tried',
] as const satisfies readonly (keyof LoggedRequest)[];

/** Streams the request log as CSV in batches, and audits the export. */
export async function exportRequests(
  stores: DatabaseStore,
  actor: Actor,
  filter: RequestLogFilter,
): Promise<Outcome<AsyncGenerator<string>>> {
  const parsed = parseRequestFilter(filter);
  if (!parsed.ok) return parsed;
  const audited = await changeWithAudit(stores.database, actor, 'admin', () => {
    const after = Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== undefined));
    const event = { action: 'request.export', subject: 'request:*', before: null, after } as const;
    return Promise.resolve(accept({ result: null, audit: [event] }));
  });
  return audited.ok ? accept(writeCsv(stores, parsed.value)) : audited;
}

async function* writeCsv(stores: DatabaseStore, filter: RequestLogFilter): AsyncGenerator<string> {
  yield `${formatCsvLine(COLUMNS)}\r\n`;
  let cursor: RequestLogCursor | undefined;
  for (let written = 0; written < MAX_ROWS; written += BATCH_SIZE) {
    const rows = await loadRequests(stores, filter, cursor, BATCH_SIZE);
    const lines = rows.map(toLoggedRequest).map((request) => formatCsvLine(COLUMNS.map((column) => request[column])));
    yield lines.map((line) => `${line}\r\n`).join('');
    const last = rows.at(-1);
    if (last === undefined || rows.length < BATCH_SIZE) return;
    cursor = [last.at_ms, last.id];
  }
}
