import { z } from 'zod';
import type { Drill, DrillReport, DrillParticipant } from '../../../contracts/api/drills.ts';
import { successResult } from '../../../core/result.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { CHANNEL_KIND_SQL } from '../channels/configuration.ts';

export const drillNotFound = (id: string): Outcome<never> => errorOutcome('not-found', `there is no drill ${id}`);

type DrillRow = Omit<Drill, 'starts_at' | 'ends_at'> & { readonly starts_at: Date; readonly ends_at: Date };

/** Pagination cursor: start time in Unix milliseconds, and drill id. */
const cursorSchema = z.tuple([z.number(), z.uuid()]);

/** Lists drills, newest first. */
export async function listDrills(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ items: Drill[]; next: string | null }>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const place = decodePageCursor(cursorSchema, after);
  if (!place.ok) return place;
  const [beforeMs, beforeId] = place.value ?? [null, null];
  const rows = await loadDrills(database, actor, { beforeMs, beforeId, limit: limit + 1 });
  return successResult(
    pageOfRows(rows, limit, { map: describe, sortKey: ({ starts_at: at, id }) => [at.getTime(), id] }),
  );
}

/** The drill's report: who was reached, how quickly and through which channel. */
export async function findDrill(
  { database }: { readonly database: Queryable },
  actor: Actor,
  id: string,
): Promise<Outcome<DrillReport>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const [drill] = z.uuid().safeParse(id).success ? await loadDrills(database, actor, { id, limit: 1 }) : [];
  if (drill === undefined) return drillNotFound(id);
  const earlier = await loadDrills(database, actor, { beforeMs: drill.starts_at.getTime(), beforeId: id, limit: 20 });
  const [previous] = earlier.flatMap(({ id: earlierId, starts_at: at, half_within_s: half }) =>
    half === null ? [] : [{ id: earlierId, starts_at: at.toISOString(), half_within_s: half }],
  );
  return successResult({
    ...describe(drill),
    participants: await loadParticipants(database, actor, id),
    previous: previous ?? null,
    ...((await hasOtherParticipants(database, actor, id)) && { read_only: true as const }),
  });
}

async function hasOtherParticipants(database: Queryable, { zones }: Actor, id: string): Promise<boolean> {
  if (zones === null) return false;
  const { rowCount } = await database.query(
    `SELECT FROM drill_people p JOIN accounts a ON a.id = p.account_id
     WHERE p.drill_id = $1 AND (a.zones && $2) IS NOT TRUE LIMIT 1`,
    [id, zones],
  );
  return rowCount !== 0;
}

interface DrillQuery {
  readonly id?: string;
  readonly beforeMs?: number | null;
  readonly beforeId?: string | null;
  readonly limit: number;
}

/** Loads drills that have a participant visible to the actor. The counts include only visible participants. */
async function loadDrills(
  database: Queryable,
  { zones }: Actor,
  { id, beforeMs, beforeId, limit }: DrillQuery,
): Promise<readonly DrillRow[]> {
  const { rows } = await database.query<DrillRow>(
    `SELECT g.id, g.name, g.created_by AS by, g.time_zone, g.starts_at, g.ends_at, g.ended_by,
       CASE WHEN g.starts_at > now() THEN 'planned' WHEN g.ends_at > now() THEN 'running' ELSE 'over' END AS state,
       p.people, p.answered, p.half_within_s,
       (SELECT coalesce(json_agg(c.name ORDER BY array_position(d.ids, c.id)), '[]') FROM (
          SELECT channel_id || next_channels AS ids FROM deliveries WHERE purpose = 'drill' AND about->>'drill' = g.id::text LIMIT 1) d
        JOIN channels c ON c.id = ANY(d.ids)) AS channels
     FROM drills g JOIN LATERAL (
       SELECT count(*)::int AS people, count(p.answered_at)::int AS answered,
         percentile_cont(0.5) WITHIN GROUP (ORDER BY extract(epoch FROM p.answered_at - g.starts_at))::float8 AS half_within_s
       FROM drill_people p JOIN accounts a ON a.id = p.account_id
       WHERE p.drill_id = g.id AND ($1::text[] IS NULL OR a.zones && $1)) p ON p.people > 0
     WHERE ($2::uuid IS NULL OR g.id = $2)
       AND ($3::float8 IS NULL OR (g.starts_at, g.id) < (timestamptz 'epoch' + $3 * interval '1 millisecond', $4::uuid))
     ORDER BY g.starts_at DESC, g.id DESC LIMIT $5`,
    [zones, id ?? null, beforeMs ?? null, beforeId ?? null, limit],
  );
  return rows;
}

const describe = (row: DrillRow): Drill => ({
  ...row,
  starts_at: row.starts_at.toISOString(),
  ends_at: row.ends_at.toISOString(),
});

type ParticipantRow = Omit<DrillParticipant, 'reached_at'> & { readonly reached_at: Date | null };

/** Loads participants, unreached first, each with the channel that was confirmed or delivered. */
async function loadParticipants(database: Queryable, { zones }: Actor, id: string): Promise<DrillParticipant[]> {
  const { rows } = await database.query<ParticipantRow>(
    `SELECT json_build_object('handle', a.handle, 'name', a.name) AS person,
       CASE WHEN a.zones IS NOT NULL THEN (SELECT coalesce(json_agg(json_build_object('id', z.id, 'name', z.name) ORDER BY z.id), '[]')
         FROM zones z WHERE z.id = ANY(a.zones) AND ($2::text[] IS NULL OR z.id = ANY($2))) END AS zones,
       CASE WHEN p.answered_at IS NOT NULL THEN 'answered' WHEN d.state = 'delivered' THEN 'reached'
         WHEN d.state = 'waiting' AND g.ends_at > now() THEN 'waiting' ELSE 'unreached' END AS state,
       CASE WHEN c.id IS NOT NULL THEN json_build_object('id', c.id, 'name', c.name, 'kind', ${CHANNEL_KIND_SQL}) END AS channel,
       CASE WHEN d.state = 'delivered' THEN d.done_at END AS reached_at,
       extract(epoch FROM p.answered_at - g.starts_at)::float8 AS after_s,
       CASE WHEN d.state <> 'delivered' THEN d.reason END AS reason
     FROM drill_people p JOIN drills g ON g.id = p.drill_id JOIN accounts a ON a.id = p.account_id
     LEFT JOIN LATERAL (
       SELECT * FROM deliveries d WHERE d.purpose = 'drill' AND d.about->>'drill' = p.drill_id::text AND d.recipient = 'account:' || a.id
       ORDER BY d.channel_id = p.channel_id DESC NULLS LAST, d.state = 'delivered' DESC, d.created_at LIMIT 1) d ON true
     LEFT JOIN channels c ON c.id = coalesce(p.channel_id, d.channel_id)
     WHERE p.drill_id = $1 AND ($2::text[] IS NULL OR a.zones && $2)
     ORDER BY p.answered_at IS NOT NULL, d.state = 'delivered', p.answered_at, a.handle LIMIT 2000`,
    [id, zones],
  );
  return rows.map((row) => ({ ...row, reached_at: row.reached_at?.toISOString() ?? null }));
}
