import { z } from 'zod';
import type { OutageResponse, outagesQuerySchema } from '../../../contracts/api/outages.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { acknowledgementOf, isMemberIn, memberStateOf, type Outage } from '../../../core/health/outage.ts';
import { successResult } from '../../../core/result.ts';
import { parseAcknowledgements, parseOutage } from '../../../platform/redis/outages.ts';
import type { Actor } from '../../actor.ts';
import { decodePageCursor, pageOfRows } from '../../cursor.ts';
import { loadTokenNames } from '../../identity/tokens/token-names.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import { UUID } from '../alerts/stored-alert.ts';
import { optionalTokenName, toIsoTimestamp, toIsoTimestampOrNull } from '../alerts/wire.ts';
import { OUTAGE_JSON_SQL } from './stored-outage.ts';

type Viewer = Pick<Actor, 'zones'>;

const cursorSchema = z.tuple([z.iso.datetime(), z.uuid()]);

/** Lists the outages that have a device in the actor's zones, newest first. */
export async function listOutages(
  stores: DatabaseStore,
  actor: Viewer,
  { limit, after, ended }: z.output<typeof outagesQuerySchema>,
): Promise<Outcome<{ items: OutageResponse[]; next: string | null }>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const outages = await loadOutages(
    stores,
    actor,
    `($2::boolean IS NULL OR (o.ended_at IS NOT NULL) = $2) AND ($3::timestamptz IS NULL OR (o.began_at, o.id) < ($3, $4))
     ORDER BY o.began_at DESC, o.id DESC LIMIT $5`,
    [ended, cursor.value?.[0], cursor.value?.[1], limit + 1],
  );
  return successResult(
    pageOfRows(outages, limit, { map: (each) => each, sortKey: (each) => [each.began_at, each.id] }),
  );
}

/** Reads Redis first, because a message can name an outage before PostgreSQL has it. */
export async function findOutage(stores: Stores, actor: Viewer, id: string): Promise<Outcome<OutageResponse>> {
  const live = await readOutage(stores, actor, id);
  if (live !== undefined) return successResult(await toOutageResponse(stores, live.visible));
  const [stored] = UUID.test(id) ? await loadOutages(stores, actor, 'o.id = $2', [id]) : [];
  return stored === undefined ? errorOutcome('not-found', `no outage has the id ${id}`) : successResult(stored);
}

/** The outage in Redis, whole and as the actor sees it; undefined if they see none of its devices. */
export async function readOutage({ redis }: Pick<Stores, 'redis'>, { zones }: Viewer, id: string) {
  const found = parseOutage(await redis.hget(redisKeys.outages, id));
  const members = found?.members.filter((member) => isMemberIn(member, zones)) ?? [];
  if (found === undefined || members.length === 0) return undefined;
  const answers = parseAcknowledgements(await redis.hget(redisKeys.outageAcknowledgements, id));
  return { found, visible: { ...found, ...answers, members } };
}

/** @param condition SQL about the outage `o`; its parameters begin at `$2` */
export async function loadOutages(stores: DatabaseStore, { zones }: Viewer, condition: string, params: unknown[]) {
  const { rows } = await stores.database.query<{ outage: Outage } & Pick<Outage, 'acknowledgements'>>(
    `SELECT ${OUTAGE_JSON_SQL} AS outage, o.acknowledgements FROM outages o
     WHERE EXISTS (SELECT FROM outage_devices m WHERE m.outage_id = o.id AND ($1::text[] IS NULL OR m.zones && $1))
       AND ${condition}`,
    [zones, ...params],
  );
  return await Promise.all(
    rows.map(({ outage, acknowledgements }) => toOutageResponse(stores, { ...outage, acknowledgements })),
  );
}

/** PostgreSQL's JSON omits a subject that is null. */
type LoadedOutage = Omit<Outage, 'subject'> & Partial<Pick<Outage, 'subject'>>;

async function toOutageResponse({ database }: DatabaseStore, outage: LoadedOutage): Promise<OutageResponse> {
  const { id, cause, subject = null, beganMs, recoveredMs = null, endedMs = null } = outage;
  const devices = outage.members.map((member) => ({
    id: member.device,
    name: member.name,
    state: memberStateOf(member, outage),
    silent_since: toIsoTimestamp(member.silentSinceMs),
    back_at: toIsoTimestampOrNull(member.backMs ?? null),
  }));
  const count = (wanted: string): number => devices.filter(({ state }) => state === wanted).length;
  const first = acknowledgementOf(outage);
  const tokenName = first?.by.startsWith('token:') ? (await loadTokenNames(database, [first.by])).get(first.by) : null;
  const openState = recoveredMs === null ? 'active' : 'recovering';
  return {
    id,
    state: endedMs === null ? openState : 'ended',
    cause,
    subject,
    began_at: toIsoTimestamp(beganMs),
    recovered_at: toIsoTimestampOrNull(recoveredMs),
    ended_at: toIsoTimestampOrNull(endedMs),
    counts: {
      total: devices.length,
      back: count('back'),
      offline: count('offline'),
      not_due: count('not-due'),
      unwatched: count('unwatched'),
    },
    devices: devices.sort((a, b) => a.name.localeCompare(b.name)),
    acknowledged: first
      ? { by: first.by, ...optionalTokenName(tokenName), at: toIsoTimestamp(first.atMs), note: first.note ?? null }
      : null,
  };
}
