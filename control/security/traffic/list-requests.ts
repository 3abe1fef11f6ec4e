import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { LoggedRequest, RequestLogFilter } from '../../../contracts/api/security.ts';
import { successResult } from '../../../core/result.ts';
import { formatCsvLine } from '../../../core/text/format-csv.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { parseBlockedNetwork } from '../blocks/block-network.ts';
import { formatIpAddressSql } from './block-client.ts';

type Row = Omit<LoggedRequest, 'at'> & { readonly at_ms: number; readonly id: number };

/** Pagination cursor: the time (Unix milliseconds) and id of a page's last row. */
const cursorSchema = z.tuple([z.number(), z.int()]);
type RequestLogCursor = z.output<typeof cursorSchema>;

/** Lists logged API requests, newest first. */
export async function listRequests(
  stores: DatabaseStore,
  actor: Actor,
  { limit, after, ...filter }: RequestLogFilter & PageQuery,
): Promise<Outcome<PageOf<LoggedRequest>>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const parsed = parseRequestFilter(filter);
  if (!parsed.ok) return parsed;
  const rows = await loadRequests(stores, parsed.value, cursor.value, limit + 1);
  return successResult(pageOfRows(rows, limit, { map: toLoggedRequest, sortKey: ({ at_ms: atMs, id }) => [atMs, id] }));
}

/** Validates the filter's address and converts it to canonical CIDR form. */
function parseRequestFilter(filter: RequestLogFilter): Outcome<RequestLogFilter> {
  if (filter.address === undefined) return successResult(filter);
  const network = parseBlockedNetwork(filter.address);
  if (network.ok) return successResult({ ...filter, address: network.value.text });
  const errors = network.error.errors?.map(({ detail }) => ({ pointer: '/address', detail }));
  return { ok: false, error: { ...network.error, ...(errors !== undefined && { errors }) } };
}

/** Adds only the conditions that are set, so that PostgreSQL can use the matching index. */
async function loadRequests(
  { database }: DatabaseStore,
  { address, who, route, country, only, from, to }: RequestLogFilter,
  cursor: RequestLogCursor | undefined,
  limit: number,
): Promise<readonly Row[]> {
  const values: unknown[] = [];
  const param = (value: unknown): string => `$${values.push(value)}`;
  const conditions = [
    ...(address === undefined ? [] : [`address <<= ${param(address)}::inet`]),
    ...(who === undefined ? [] : [`who = ${param(who)}`]),
    ...(route === undefined ? [] : [route === 'none' ? 'route IS NULL' : `route = ${param(route)}`]),
    ...(country === undefined ? [] : [`country = ${param(country)}`]),
    ...(only === 'refused' ? ['refused'] : []),
    ...(only === 'failed-sign-ins' ? ['tried IS NOT NULL'] : []),
    ...(from === undefined ? [] : [`time >= ${param(from)}::timestamptz`]),
    ...(to === undefined ? [] : [`time < ${param(to)}::timestamptz`]),
    ...(cursor === undefined
      ? []
      : [`(time, id) < (to_timestamp(${param(cursor[0])}::float8 / 1000), ${param(cursor[1])}::int)`]),
  ];
  const { rows } = await database.query<Row>(
    `SELECT round(extract(epoch FROM time) * 1000)::float8 AS at_ms, id, ${formatIpAddressSql('address')} AS address,
       country, city, who, method, route, probe, status, times, tried
     FROM api_requests ${conditions.length === 0 ? '' : `WHERE ${conditions.join(' AND ')}`}
     ORDER BY time DESC, id DESC LIMIT ${param(limit)}`,
    values,
  );
  return rows;
}

function toLoggedRequest({ at_ms: atMs, id: _id, ...request }: Row): LoggedRequest {
  return { at: new Date(atMs).toISOString(), ...request };
}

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
    return Promise.resolve(successResult({ result: null, audit: [event] }));
  });
  return audited.ok ? successResult(writeCsv(stores, parsed.value)) : audited;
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
