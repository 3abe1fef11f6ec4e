import { z } from 'zod';
import type { securityEventListItemSchema, securityEventQuerySchema } from '../../../contracts/api/security.ts';
import type { PageOf } from '../../../contracts/api/common.ts';
import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { parseBlockedNetwork } from '../blocks/block-network.ts';
import { pageOfRows, decodePageCursor } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

type ListedEvent = z.output<typeof securityEventListItemSchema>;
type Row = Omit<ListedEvent, 'at'> & { readonly at_ms: number };

const cursorSchema = z.tuple([z.number(), z.uuid()]);

/** Lists security events, newest first. */
export async function listSecurityEvents(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after, kind, address, device }: z.output<typeof securityEventQuerySchema>,
): Promise<Outcome<PageOf<ListedEvent>>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const network = address === undefined ? undefined : parseBlockedNetwork(address);
  if (network?.ok === false) return network;
  const { rows } = await database.query<Row>(
    `SELECT id, kind, round(extract(epoch FROM at) * 1000)::float8 AS at_ms, device_id AS device, address::text AS address, who, code, actor, detail
     FROM security_events
     WHERE ($1::text IS NULL OR kind = $1) AND ($2::inet IS NULL OR address <<= $2) AND ($3::text IS NULL OR device_id = $3)
       AND ($4::float8 IS NULL OR (at, id) < (to_timestamp($4 / 1000), $5::uuid))
     ORDER BY at DESC, id DESC LIMIT $6`,
    [
      kind ?? null,
      network?.value.text ?? null,
      device ?? null,
      cursor.value?.[0] ?? null,
      cursor.value?.[1] ?? null,
      limit + 1,
    ],
  );
  return successResult(
    pageOfRows(rows, limit, {
      map: ({ at_ms: atMs, ...event }) => ({ at: new Date(atMs).toISOString(), ...event }),
      sortKey: ({ at_ms: atMs, id }) => [atMs, id],
    }),
  );
}
