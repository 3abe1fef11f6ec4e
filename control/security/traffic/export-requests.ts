import type { LoggedRequest, RequestLogFilter } from '../../../contracts/api/security.ts';
import { accept } from '../../../core/result.ts';
import { formatCsvLine } from '../../../core/text/format-csv.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadRequests, parseChoice, toRequest, type Place } from './list-requests.ts';

const EXPORTED_AT_ONCE = 2000;
const MOST_EXPORTED = 100_000;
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

/** The same as CSV, piece by piece; who takes it along is written down. */
export async function exportRequests(
  stores: DatabaseStore,
  actor: Actor,
  choice: RequestLogFilter,
): Promise<Outcome<AsyncGenerator<string>>> {
  const parsed = parseChoice(choice);
  if (!parsed.ok) return parsed;
  const noted = await changeWithAudit(stores.database, actor, 'admin', () => {
    const after = Object.fromEntries(Object.entries(choice).filter(([, value]) => value !== undefined));
    const fact = { action: 'request.export', subject: 'request:*', before: null, after } as const;
    return Promise.resolve(accept({ result: null, facts: [fact] }));
  });
  return noted.ok ? accept(writeCsv(stores, parsed.value)) : noted;
}

async function* writeCsv(stores: DatabaseStore, choice: RequestLogFilter): AsyncGenerator<string> {
  yield `${formatCsvLine(COLUMNS)}\r\n`;
  let place: Place | undefined;
  for (let written = 0; written < MOST_EXPORTED; written += EXPORTED_AT_ONCE) {
    const rows = await loadRequests(stores, choice, place, EXPORTED_AT_ONCE);
    const lines = rows.map(toRequest).map((request) => formatCsvLine(COLUMNS.map((column) => request[column])));
    yield lines.map((line) => `${line}\r\n`).join('');
    const last = rows.at(-1);
    if (last === undefined || rows.length < EXPORTED_AT_ONCE) return;
    place = [last.at_ms, last.id];
  }
}
