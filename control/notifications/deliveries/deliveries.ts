import type { Pool } from 'pg';
import { z } from 'zod';
import type { deliveriesQuerySchema, Delivery } from '../../../contracts/api/notifications.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { spansOtherZones } from '../../alerting/alerts/spans-other-zones.ts';
import { alertVisibleSql, findStoredAlert } from '../../alerting/alerts/stored-alert.ts';
import { OUTSIDE_ALERT_AFFECTS_ZONES_SQL } from '../../alerting/alerts/warned-alert.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { pageOfRows, decodePageCursor } from '../../cursor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { sharesZoneSql, coversZones } from '../../zone-scope.ts';
import { channelVisibleSql } from '../channels/channel-scope.ts';
import { CHANNEL_KIND_SQL } from '../channels/configuration.ts';
import { routeVisibleSql, zonesOfRoute } from '../routes/route-scope.ts';
import { loadRoutes } from '../routes/stored-route.ts';

type DeliveryQuery = Partial<Omit<z.output<typeof deliveriesQuerySchema>, 'limit'>> & {
  readonly limit: number;
};

type DeliveryRow = Omit<Delivery, 'created_at' | 'first_due_at' | 'due_at' | 'done_at' | 'attempts'> & {
  readonly created_at: Date;
  readonly first_due_at: Date;
  readonly due_at: Date;
  readonly done_at: Date | null;
  readonly created_us: string;
  readonly attempts: readonly Delivery['attempts'][number][];
};

/** Pagination cursor: creation time in Unix microseconds, and delivery id. */
const cursorSchema = z.tuple([z.string().regex(/^\d{1,18}$/), z.uuid()]);

/** Lists deliveries, newest first: those of alerts visible to the actor, and those addressed to the actor. */
export async function listDeliveries(
  { database }: DatabaseStore,
  actor: Actor,
  query: DeliveryQuery,
): Promise<Outcome<{ items: Delivery[]; next: string | null }>> {
  const place = decodePageCursor(cursorSchema, query.after);
  if (!place.ok) return place;
  const rows = await loadDeliveries(database, actor, { ...query, limit: query.limit + 1, before: place.value });
  const page = pageOfRows(rows, query.limit, {
    map: describeDelivery,
    sortKey: ({ created_us: createdUs, id }) => [createdUs, id],
  });
  return successResult(page);
}

export async function findDelivery({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<Delivery>> {
  const [row] = z.uuid().safeParse(id).success ? await loadDeliveries(database, actor, { id, limit: 1 }) : [];
  return row === undefined ? noSuchDelivery(id) : successResult(describeDelivery(row));
}

const noSuchDelivery = (id: string): Outcome<never> => errorOutcome('not-found', `no message has the id ${id}`);

/**
 * SQL condition: the delivery is visible to the actor ($1 zones, $2 name). An alert may span zones, so route, channel
 * and recipient must be visible too. Without a route (deleted, or a public subscriber) the alert must lie within the
 * zones. For an earthquake that only warns the zones, escalations are hidden: they could name the person who
 * acknowledged it.
 */
export const IS_DELIVERY_VISIBLE_SQL = `CASE WHEN $1::text[] IS NULL THEN true
  WHEN a.id IS NULL THEN 'operator:' || p.handle = $2 OR (d.purpose = 'test' AND c.zones <@ $1)
  ELSE (${alertVisibleSql('$1')} OR (d.purpose IN ('alert', 'summary') AND d.route_id IN (SELECT id FROM routes) AND ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL}))
    AND ${channelVisibleSql('$1')} AND ${sharesZoneSql('$1', 'p.zones')}
    AND coalesce((SELECT ${routeVisibleSql('$1')} FROM routes r WHERE r.id = d.route_id), a.zones <@ $1) END`;

interface RowQuery extends Omit<DeliveryQuery, 'after'> {
  readonly id?: string;
  readonly before?: readonly [string, string] | undefined;
}

async function loadDeliveries(
  database: Pool,
  { zones, name }: Actor,
  { id, before, alert, cause, channel, route, drill, state, limit }: RowQuery,
): Promise<readonly DeliveryRow[]> {
  const { rows } = await database.query<DeliveryRow>(
    `SELECT d.id, d.purpose, d.route_id AS route, d.state, d.reason, d.created_at, d.due_at, d.done_at,
       d.wanted_at AS first_due_at,
       (extract(epoch FROM d.created_at) * 1000000)::bigint::text AS created_us,
       CASE WHEN d.alert_id IS NOT NULL THEN json_build_object('id', d.alert_id, 'version', d.alert_version, 'kind', d.kind,
         'severity', d.severity, 'headline', a.headline, 'status', a.status) END AS alert,
       json_build_object('id', c.id, 'name', c.name, 'kind', ${CHANNEL_KIND_SQL}) AS channel,
       CASE WHEN p.id IS NOT NULL THEN json_build_object('handle', p.handle, 'name', p.name) END AS recipient,
       left(encode(sha256(convert_to(coalesce(d.alert_id, d.id)::text
         || coalesce(nullif(d.recipient, 'channel'), 'channel:' || c.id), 'UTF8')), 'hex'), 16) AS recipient_key,
       (SELECT coalesce(json_agg(json_build_object('at', t.at, 'took_ms', t.took_ms, 'failure', t.failure) ORDER BY t.attempt), '[]')
        FROM delivery_attempts t WHERE t.delivery_id = d.id) AS attempts
     FROM deliveries d JOIN channels c ON c.id = d.channel_id LEFT JOIN alerts a ON a.id = d.alert_id
     LEFT JOIN accounts p ON 'account:' || p.id = d.recipient
     WHERE ${IS_DELIVERY_VISIBLE_SQL}
       AND ($3::uuid IS NULL OR d.id = $3)
       AND ($4::bigint IS NULL OR (d.created_at, d.id) < (timestamptz 'epoch' + $4 * interval '1 microsecond', $5::uuid))
       AND ($6::uuid IS NULL OR d.alert_id = $6) AND ($7::text IS NULL OR d.channel_id = $7)
       AND ($8::text IS NULL OR d.route_id = $8) AND ($9::text IS NULL OR d.about->>'drill' = $9)
       AND ($10::text IS NULL OR d.state = $10) AND ($12::text IS NULL OR d.about->>'cause' = $12)
     ORDER BY d.created_at DESC, d.id DESC LIMIT $11`,
    [
      ...[zones, name, id ?? null, before?.[0] ?? null, before?.[1] ?? null],
      ...[alert ?? null, channel ?? null, route ?? null, drill ?? null, state ?? null, limit, cause ?? null],
    ],
  );
  return rows;
}

function describeDelivery({ created_us: _createdUs, ...row }: DeliveryRow): Delivery {
  return {
    ...row,
    attempts: row.attempts.map((attempt) => ({ ...attempt, at: new Date(attempt.at).toISOString() })),
    created_at: row.created_at.toISOString(),
    first_due_at: row.first_due_at.toISOString(),
    due_at: row.state === 'waiting' ? row.due_at.toISOString() : null,
    done_at: row.done_at?.toISOString() ?? null,
  };
}

/** Resends a delivered, failed or skipped notification. The id is unchanged, so receivers can deduplicate it. */
export async function resendDelivery(stores: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  const found = await findDelivery(stores, actor, id);
  if (!found.ok) return found;
  if (await reachesOtherZones(stores, actor, found.value)) {
    return errorOutcome('forbidden', 'this message also reaches other zones: ask an operator who has all of them');
  }
  return await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    const { rowCount } = await client.query(
      `UPDATE deliveries SET state = 'waiting', reason = NULL, wanted_at = now(), due_at = now(), queued_at = NULL, done_at = NULL, repeated_at = now()
       WHERE id = $1 AND state <> 'waiting'`,
      [id],
    );
    if (rowCount === 0) return errorOutcome('delivery-waits', 'the message is already queued');
    return successResult({
      result: null,
      audit: [
        {
          action: 'delivery.repeat',
          subject: `delivery:${id}`,
          before: { state: found.value.state },
          after: { state: 'waiting' },
        },
      ],
    });
  });
}

/** True if a shared route sent a multi-zone alert to a channel's fixed destination, such as a regional siren. */
async function reachesOtherZones({ database }: DatabaseStore, actor: Actor, delivery: Delivery): Promise<boolean> {
  if (actor.zones === null || delivery.alert === null || delivery.recipient !== null) return false;
  const [route] = await loadRoutes(database, { id: delivery.route ?? '' });
  if (route !== undefined && coversZones(actor.zones, zonesOfRoute(route))) return false;
  const alert = await findStoredAlert(database, actor, delivery.alert.id);
  return alert === undefined || (await spansOtherZones(database, actor, alert));
}
