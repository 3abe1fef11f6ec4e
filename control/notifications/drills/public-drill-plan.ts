import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { PublicDrillPlan } from '../../../contracts/api/drills.ts';
import type { NewPublicDrill } from '../../../contracts/operations/drills.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseZoneRecord } from '../../../contracts/redis/registry.ts';
import type { Position } from '../../../core/geo/position.ts';
import { zoneAreaSchema } from '../../../core/geo/zone-area.ts';
import { ZoneOutline } from '../../../core/geo/zone-outline.ts';
import { adaptRouteToDrill } from '../../../core/notifications/earthquake/drill-routing.ts';
import { alertAffectsZones, matchesRouteAt } from '../../../core/notifications/route-match.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { getsDrillsByDefault, PUBLIC_DRILL_RULE, REHEARSAL_RULES } from '../../../core/residents/audience.ts';
import { createDrillTransition } from '../../../core/residents/drill.ts';
import { successResult } from '../../../core/result.ts';
import { readRunningDrill } from '../../../platform/redis/alert-log/public-drill.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import { checkAllZonesAccess, checkRole, type Actor } from '../../actor.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { countPushSubscribers } from '../../residents/push-subscribers.ts';
import type { Stores } from '../../stores.ts';
import { CHANNEL_VIA_SQL } from '../channels/configuration.ts';
import { loadRoutes } from '../routes/stored-route.ts';
import { preparePlayback } from './playback.ts';

type DrillTransition = ReturnType<typeof createDrillTransition>;

/** The drill or exercise that would start now, at a named place or else the centre of the devices. */
export async function prepareDrill(
  { database, redis }: Stores,
  actor: Actor,
  { place: placeId, earthquake }: Partial<NewPublicDrill>,
): Promise<Outcome<{ place: string | null; transition: DrillTransition; playback?: Transition[] }>> {
  const forbidden = checkRole('admin', actor) ?? checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const places = await listNamedPlaces(database, actor);
  const chosen = places.find(({ id }) => id === placeId);
  if (placeId !== undefined && chosen === undefined)
    return fieldErrorOutcome('place', 'is not the id of a named place: see "telltale places list"');
  const town = chosen?.position ?? (await findNetworkCentre(database));
  if (town === undefined)
    return fieldErrorOutcome('place', 'is needed, because no device has a position: choose a named place');
  const zones = await readZoneOutlines(redis);
  const played = earthquake
    ? await preparePlayback(database, earthquake, town, zones)
    : { transition: createDrillTransition(town, zones, Date.now()) };
  return played
    ? successResult({ place: chosen?.name ?? null, ...played })
    : fieldErrorOutcome('earthquake', 'is not a stored earthquake alert');
}

/** Whom a public drill would reach now. */
export async function planPublicDrill(
  stores: Stores,
  actor: Actor,
  placeId: string | undefined,
): Promise<Outcome<PublicDrillPlan>> {
  const prepared = await prepareDrill(stores, actor, { place: placeId });
  if (!prepared.ok) return prepared;
  const { mode } = await readResidentSettings(stores.redis);
  const { rows } = await stores.database.query<{ count: number }>(
    'SELECT count(*)::int FROM subscribers WHERE drills AND confirmed_at IS NOT NULL',
  );
  return successResult({
    place: prepared.value.place,
    page: mode !== 'off',
    push_subscribers: mode === 'off' ? 0 : await countPushSubscribers(stores),
    email_subscribers: rows[0]?.count ?? 0,
    routes: await findDrillRoutes(stores, prepared.value.transition),
  });
}

/** The latest public drills, newest first. A running one is listed even before a worker has stored it. */
export async function listPublicDrills({ database, redis }: Stores, actor: Actor) {
  const forbidden = checkRole('admin', actor) ?? checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false as const, error: forbidden };
  const running = await readRunningDrill(redis);
  const { rows } = await database.query<{ id: string; raised_at: Date; state: string; rule: string }>(
    `SELECT id, raised_at, state, rule_id AS rule FROM alerts
     WHERE rule_id = ANY($1) AND id::text <> $2 ORDER BY raised_at DESC LIMIT 20`,
    [REHEARSAL_RULES, running?.alert_id ?? ''],
  );
  const ended = rows.map(({ id, raised_at: at, state, rule }) => ({
    id,
    starts_at: at.toISOString(),
    state: state === 'cancelled' ? ('cancelled' as const) : ('over' as const),
    exercise: rule !== PUBLIC_DRILL_RULE || undefined,
  }));
  return successResult({ items: [...(running ? [describeRunningDrill(running)] : []), ...ended] });
}

export const describeRunningDrill = ({
  alert_id: id,
  rule,
  evidence,
  at_us,
}: Omit<Transition, 'version' | 'decided_us'>) => ({
  id,
  starts_at: new Date((evidence.origin?.time_us ?? at_us) / 1000).toISOString(),
  state: 'running' as const,
  exercise: rule !== PUBLIC_DRILL_RULE || undefined,
});

async function findDrillRoutes({ database, redis }: Stores, drill: DrillTransition) {
  const rules = await readRules(redis);
  const { rows } = await database.query<{ id: string; name: string; kind: string; zones: string[] | null }>(
    `SELECT id, name, zones, ${CHANNEL_VIA_SQL} AS kind FROM channels c WHERE NOT disabled`,
  );
  const lookups = {
    isEarthquakeRule: (id: string) => [...rules.values()].some((rule) => rule.id === id && isEarthquakeRule(rule)),
    isDefaultChannel: (id: string) => rows.some((channel) => channel.id === id && getsDrillsByDefault(channel)),
  };
  const alert = { ...drill, shaking: drill.evidence.shaking };
  return (await loadRoutes(database)).flatMap(({ id, route: stored, reach, disabled }) => {
    const route = disabled ? undefined : adaptRouteToDrill(stored, lookups);
    if (route === undefined || !matchesRouteAt(route, reach, alert, Date.now())) return [];
    const channels = rows
      .filter((each) => route.channels.includes(each.id) && alertAffectsZones(each.zones, alert, route.min_intensity))
      .map((each) => ({ id: each.id, name: each.name }));
    return channels.length === 0 ? [] : [{ id, name: stored.name, channels }];
  });
}

async function findNetworkCentre(database: Pool): Promise<Position | undefined> {
  const { rows } = await database.query<Position>(
    `SELECT ST_Y(centre) AS lat, ST_X(centre) AS lon FROM (
       SELECT ST_Centroid(ST_Collect(position::geometry)::geography)::geometry AS centre
       FROM devices WHERE retired_at IS NULL AND position IS NOT NULL) network WHERE centre IS NOT NULL`,
  );
  return rows[0];
}

/** From the projection, which is also what workers match real earthquakes against. */
async function readZoneOutlines(redis: Redis): Promise<ReadonlyMap<string, ZoneOutline>> {
  const outlines = new Map<string, ZoneOutline>();
  for (const [id, json] of Object.entries(await redis.hgetall(redisKeys.zones))) {
    const area = zoneAreaSchema.safeParse(parseZoneRecord(json)?.area).data;
    if (area !== undefined) outlines.set(id, new ZoneOutline(area));
  }
  return outlines;
}
