import type { Pool } from 'pg';
import { z } from 'zod';
import type { Alert, DailyAlertCounts, alertsQuerySchema } from '../../../contracts/api/alerts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { successResult } from '../../../core/result.ts';
import { foldText } from '../../../core/text/fold-text.ts';
import { createZonedCalendar } from '../../../core/time/zoned-calendar.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { type Actor, deviceVisibleSql } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { findPlaceForAlertTitle } from '../places/alert-places.ts';
import { findNearestTown } from '../places/gazetteer.ts';
import { listNamedPlaces } from '../places/list-places.ts';
import {
  IS_CAUSE_ACKNOWLEDGED_SQL,
  IS_GROUPED_CROSSING_SQL,
  IS_OUTAGE_ACKNOWLEDGED_SQL,
  IS_UNSETTLED_SQL,
  OUTAGE_ID_SQL,
  outageLeadersSql,
  withCauses,
} from './causes.ts';
import { inIncidentSql, newestOfIncidentSql, toApiIncidents } from './incidents.ts';
import { toApiAlerts } from './to-alert-response.ts';
import {
  SELECT_ALERT_SQL,
  type StoredAlert,
  IS_ACKNOWLEDGED_SQL,
  alertVisibleSql,
  alertInZoneSql,
  alertLastsUntilSql,
} from './stored-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { redactOutsideAlert, OUTSIDE_ALERT_AFFECTS_ZONES_SQL } from './warned-alert.ts';

/** Filters of an alert search; omitted fields match everything. */
type AlertSearchFilter = Omit<z.output<typeof alertsQuerySchema>, 'limit' | 'after'>;

/** SQL condition: the device $8 is the alert's subject or appears in its evidence. */
const INVOLVES_DEVICE = `a.id IN (
  SELECT id FROM alerts WHERE subject = $8 UNION
  SELECT alert_id FROM alert_transitions
  WHERE evidence->'readings' @> jsonb_build_array(jsonb_build_object('device', $8::text)))`;

/**
 * The filters that say what an alert is about. Public-view alerts are excluded when filtering by acknowledgement, zone or
 * device, which could reveal hidden data.
 */
const MATCHES_FIELDS = `(${alertVisibleSql('$1')}
    OR ($3::boolean IS NULL AND $6::text IS NULL AND $8::text IS NULL AND ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL}))
  AND ($4::text[] IS NULL OR a.status = ANY($4)) AND ($5::text[] IS NULL OR a.severity = ANY($5))
  AND ($6::text IS NULL OR ${alertInZoneSql('$6')}) AND ($7::text IS NULL OR a.rule_id = $7)
  AND ($8::text IS NULL OR (${INVOLVES_DEVICE} AND EXISTS (SELECT FROM devices d WHERE d.id = $8 AND ${deviceVisibleSql('$1')})))`;

function timeSql({ overlapping }: AlertSearchFilter): string {
  const isLateEnough = overlapping === true ? alertLastsUntilSql('$9') : 'a.raised_at >= $9';
  return `($9::timestamptz IS NULL OR ${isLateEnough}) AND ($10::timestamptz IS NULL OR a.raised_at < $10)`;
}

/** @param isOpen SQL condition under which an ended alert counts as active */
const stateSql = (isAcknowledged = IS_ACKNOWLEDGED_SQL, isOpen = 'false'): string =>
  `($2::text IS NULL OR CASE WHEN $2 = 'active' THEN a.state = 'active' OR ${isOpen} ELSE a.state = $2 AND ${isOpen} IS NOT TRUE END)
    AND ($3::boolean IS NULL OR ${isAcknowledged} = $3)`;

const has = (column: string): string => `strpos(lower(${column}), $11) > 0`;

const MATCHES_SEARCH = `${MATCHES_FIELDS}
  AND ($11::text IS NULL OR ${has('a.headline')} OR ${has('a.rule_id')} OR (${has('a.cause')} AND ${alertVisibleSql('$1')})
    OR EXISTS (SELECT FROM devices d WHERE d.id = a.subject AND ${deviceVisibleSql('$1')}
      AND (${has('d.id')} OR ${has('d.name')} OR ${has('d.site')}))
    OR (ST_Y(a.position::geometry), ST_X(a.position::geometry)) IN (SELECT * FROM unnest($12::float8[], $13::float8[])))
  AND ($14::uuid IS NULL OR (${inIncidentSql('$14')} AND ${alertVisibleSql('$1')}))`;

/**
 * SQL condition: the alert `a` is visible to the actor and matches the filter. `alertFilterParams` supplies $1 to $14.
 * An incident is found by any of its alerts, but its state and time are those of the newest that was found.
 */
function alertFilterSql(filter: AlertSearchFilter): string {
  const isFound = `${MATCHES_SEARCH} AND ${timeSql(filter)}`;
  if (filter.group === undefined) return `${isFound} AND ${stateSql()}`;
  const isNewest = `${isFound} AND ${newestOfIncidentSql(MATCHES_SEARCH, alertVisibleSql('$1'))}`;
  if (filter.group === 'incident') return `${isNewest} AND ${stateSql()}`;
  // Keeps the search for active causes from reading the alerts of past outages.
  const isRecent = `($2 IS DISTINCT FROM 'active' OR a.state = 'active'
    OR a.raised_at >= (SELECT min(began_at) FROM outages WHERE ended_at IS NULL))`;
  const leaders = `SELECT a.id FROM (${outageLeadersSql(`${isFound} AND ${isRecent}`)}) a JOIN outages o ON o.id = a.outage_id
    WHERE ${stateSql(IS_OUTAGE_ACKNOWLEDGED_SQL, '(o.ended_at IS NULL)')}`;
  const hasLaterCrossing = `EXISTS (SELECT FROM (SELECT a.* FROM alerts a WHERE ${MATCHES_SEARCH}) later
    WHERE ${IS_GROUPED_CROSSING_SQL} AND later.crossing > coalesce(a.crossing, 1))`;
  return `(a.id = ANY(ARRAY(${leaders})) OR (${stateSql(IS_CAUSE_ACKNOWLEDGED_SQL, IS_UNSETTLED_SQL)}
    AND ${OUTAGE_ID_SQL} IS NULL AND ${isNewest} AND (a.state = 'active' OR NOT ${hasLaterCrossing})))`;
}

/** Alerts recur at the same device positions, so there are few distinct ones. */
const MAX_POSITIONS = 5000;

async function alertFilterParams(
  database: Pool,
  { zones }: Actor,
  filter: AlertSearchFilter,
): Promise<readonly unknown[]> {
  const { state, acknowledged, status, severity, zone, rule, device, from, to, text, incident = null } = filter;
  const params = [
    ...[zones, state ?? null, acknowledged ?? null, status ?? null, severity ?? null],
    ...[zone ?? null, rule ?? null, device ?? null, from ?? null, to ?? null],
  ];
  if (text === undefined || text === '') return [...params, null, null, null, incident];
  const { rows } = await database.query<{ lat: number; lon: number }>(
    `SELECT DISTINCT ST_Y(a.position::geometry) AS lat, ST_X(a.position::geometry) AS lon FROM alerts a
     WHERE a.position IS NOT NULL AND ${MATCHES_FIELDS} AND ${timeSql(filter)} AND ${stateSql()} LIMIT ${MAX_POSITIONS}`,
    params,
  );
  const named = await listNamedPlaces(database, { zones });
  const near = rows.filter((position) =>
    [findNearestTown(position), findPlaceForAlertTitle(position, named)].some((place) =>
      foldText(place?.name ?? '').includes(foldText(text)),
    ),
  );
  return [...params, text.toLowerCase(), near.map(({ lat }) => lat), near.map(({ lon }) => lon), incident];
}

/** Pagination cursor: the alert's start time in Unix microseconds, and its id. */
const cursorSchema = z.tuple([z.string().regex(/^-?\d{1,18}$/), z.uuid()]);

/** Lists the matching alerts, newest first. */
export async function listAlerts(
  stores: Stores,
  actor: Actor,
  { limit, after, ...filter }: AlertSearchFilter & PageQuery,
): Promise<Outcome<{ items: Alert[]; next: string | null }>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const text = `${SELECT_ALERT_SQL}
     WHERE ${alertFilterSql(filter)}
       AND ($15::bigint IS NULL OR (a.raised_at, a.id) < (timestamptz 'epoch' + $15 * interval '1 microsecond', $16::uuid))
     ORDER BY a.raised_at DESC, a.id DESC LIMIT $17`;
  const values = [...(await alertFilterParams(database, actor, filter)), ...(cursor.value ?? [null, null]), limit + 1];
  // The best plan depends on a filter's value: few alerts are active, and most are cleared.
  const isFiltered = Object.entries(filter).some(([name, value]) => name !== 'group' && value !== undefined);
  const { rows } = await (isFiltered
    ? database.query<StoredAlert>(text, values)
    : queryPrepared<StoredAlert>(database, text, values));
  const page = pageOfRows(rows, limit, {
    map: redactOutsideAlert,
    sortKey: ({ began_us: beganUs, id }) => [beganUs, id],
  });
  const toApi = filter.group === undefined ? toApiAlerts : toApiIncidents;
  const alerts = [...(await toApi(database, actor, page.items))];
  const items = filter.group === undefined ? alerts : await withCauses(stores, actor, alerts);
  return successResult({ items, next: page.next });
}

/** Enough for a chart of more than a year. */
const MAX_DAYS = 400;

interface DayRow {
  readonly day: string;
  readonly alerts: Partial<Record<Severity, number>>;
}

/** Counts the matching alerts by severity and day in the given time zone. */
export async function countAlertsByDay(
  stores: Stores,
  actor: Actor,
  { time_zone: timeZone, ...filter }: AlertSearchFilter & { readonly time_zone: string },
): Promise<Outcome<DailyAlertCounts>> {
  if (createZonedCalendar(timeZone) === undefined) {
    return fieldErrorOutcome('time_zone', 'is not the name of a time zone, such as Europe/Budapest');
  }
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const { rows } = await database.query<DayRow>(
    `SELECT day, jsonb_object_agg(severity, alerts) AS alerts
     FROM (SELECT to_char(a.raised_at AT TIME ZONE $15, 'YYYY-MM-DD') AS day, a.severity, count(*) AS alerts
           FROM alerts a WHERE ${alertFilterSql(filter)} GROUP BY 1, 2) counted
     GROUP BY day ORDER BY day DESC LIMIT ${MAX_DAYS}`,
    [...(await alertFilterParams(database, actor, filter)), timeZone],
  );
  return successResult({ items: rows });
}
