import { z } from 'zod';
import type { LoggedRequest, RequestLogFilter } from '../../../contracts/api/security.ts';
import type { PageOf } from '../../../contracts/api/common.ts';
import { accept } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { parseBlockedNetwork } from '../blocks/block-network.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { WRITTEN_ADDRESS } from './list-blocks.ts';

type Row = Omit<LoggedRequest, 'at'> & { readonly at_ms: number; readonly id: number };

/** Unix milliseconds and the id of the last row of a page. */
const placeSchema = z.tuple([z.number(), z.int()]);
export type Place = z.output<typeof placeSchema>;

/** What the API was asked, the newest first. */
export async function listRequests(
  stores: DatabaseStore,
  actor: Actor,
  { limit, after, ...choice }: RequestLogFilter & PageQuery,
): Promise<Outcome<PageOf<LoggedRequest>>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const place = decodePageCursor(placeSchema, after);
  if (!place.ok) return place;
  const parsed = parseChoice(choice);
  if (!parsed.ok) return parsed;
  const rows = await loadRequests(stores, parsed.value, place.value, limit + 1);
  return accept(pageOfRows(rows, limit, { map: toRequest, sortKey: ({ at_ms: atMs, id }) => [atMs, id] }));
}

/** Addresses as the database reads them. */
export function parseChoice(choice: RequestLogFilter): Outcome<RequestLogFilter> {
  if (choice.address === undefined) return accept(choice);
  const network = parseBlockedNetwork(choice.address);
  if (network.ok) return accept({ ...choice, address: network.value.text });
  const errors = network.error.errors?.map(({ detail }) => ({ pointer: '/address', detail }));
  return { ok: false, error: { ...network.error, ...(errors !== undefined && { errors }) } };
}

/** By the index of what was asked for. */
export async function loadRequests(
  { database }: DatabaseStore,
  { address, who, route, country, only, from, to }: RequestLogFilter,
  place: Place | undefined,
  limit: number,
): Promise<readonly Row[]> {
  const values: unknown[] = [];
  const given = (value: unknown): string => `$${values.push(value)}`;
  const conditions = [
    ...(address === undefined ? [] : [`address <<= ${given(address)}::inet`]),
    ...(who === undefined ? [] : [`who = ${given(who)}`]),
    ...(route === undefined ? [] : [route === 'none' ? 'route IS NULL' : `route = ${given(route)}`]),
    ...(country === undefined ? [] : [`country = ${given(country)}`]),
    ...(only === 'refused' ? ['refused'] : []),
    ...(only === 'failed-sign-ins' ? ['tried IS NOT NULL'] : []),
    ...(from === undefined ? [] : [`time >= ${given(from)}::timestamptz`]),
    ...(to === undefined ? [] : [`time < ${given(to)}::timestamptz`]),
    ...(place === undefined
      ? []
      : [`(time, id) < (to_timestamp(${given(place[0])}::float8 / 1000), ${given(place[1])}::int)`]),
  ];
  const { rows } = await database.query<Row>(
    `SELECT round(extract(epoch FROM time) * 1000)::float8 AS at_ms, id, ${WRITTEN_ADDRESS('address')} AS address,
       country, city, who, method, route, probe, status, times, tried
     FROM api_requests ${conditions.length === 0 ? '' : `WHERE ${conditions.join(' AND ')}`}
     ORDER BY time DESC, id DESC LIMIT ${given(limit)}`,
    values,
  );
  return rows;
}

export function toRequest({ at_ms: atMs, id: _id, ...request }: Row): LoggedRequest {
  return { at: new Date(atMs).toISOString(), ...request };
}
