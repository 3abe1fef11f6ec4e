import type { Pool } from 'pg';
import { NON_SEISMIC_CATEGORIES, P_WAVE_SPEED_RANGE } from '../../../core/alerts/is-earthquake.ts';
import { FALSE_ALARM_CAUSE } from '../../../core/alerts/false-alarm.ts';
import { EARTH_RADIUS_M } from '../../../core/geo/position.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import {
  alertNotFound,
  alertVisibleSql,
  SELECT_ALERT_SQL,
  UUID,
  type StoredAlert,
} from '../../alerting/alerts/stored-alert.ts';
import { findReadableAlert, OUTSIDE_ALERT_AFFECTS_ZONES_SQL } from '../../alerting/alerts/warned-alert.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';

const MAX_EVENTS = 10_000;

type Range = readonly [min: number | undefined, max: number | undefined];

/** Ranges are inclusive. An event that lacks a value matches no range of it. */
export interface EventFilter {
  readonly id?: string | undefined;
  readonly timeMs?: Range;
  readonly latitude?: Range;
  /** A minimum above the maximum selects across the antimeridian. */
  readonly longitude?: Range;
  readonly circle?: { readonly lat: number; readonly lon: number; readonly radiusDeg: Range } | undefined;
  readonly depthM?: Range;
  readonly magnitude?: Range;
  readonly updatedAfterMs?: number | undefined;
  readonly isCancelled?: boolean | undefined;
  readonly order?: keyof typeof ORDERS;
  readonly limit?: number | undefined;
  readonly skip?: number;
}

const ORDERS = {
  time: 'time_ms DESC',
  'time-asc': 'time_ms',
  magnitude: 'magnitude DESC NULLS LAST, time_ms DESC',
  'magnitude-asc': 'magnitude NULLS LAST, time_ms DESC',
} as const;

export const ALERT_READABLE_SQL = `(${alertVisibleSql('$1')} OR ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL})`;

/** `isEarthquake` for a row of SELECT_ALERT_SQL. $2 is the non-seismic CAP categories. */
const IS_EARTHQUAKE = `rule_kind = 'quorum' AND (evidence->'shaking' IS NOT NULL OR CASE
  WHEN rule IS NULL THEN evidence->'origin' IS NOT NULL
  ELSE (rule#>>'{wave,fast_m_s}')::float8 BETWEEN ${P_WAVE_SPEED_RANGE.min} AND ${P_WAVE_SPEED_RANGE.max}
    AND coalesce(rule#>>'{cap,category}', '') <> ALL($2) AND (evidence->'origin' IS NOT NULL OR state = 'cancelled') END)`;

/** Rounded like `coarsenEpicentre` in the public view, or repeated searches would reveal the exact epicentre. */
function coordinate(name: 'lat' | 'lon'): string {
  const exact = `(evidence#>>'{origin,${name}}')::float8`;
  return `CASE WHEN is_outside THEN floor(${exact} * 100 + 0.5) / 100 ELSE ${exact} END AS ${name}`;
}

/** Far more than relocation can move the origin time from the alert's first, indexed estimate. */
const RELOCATION_MARGIN_MS = 3_600_000;

/** Returns the ids of the matching Actual earthquakes that the actor may read, in the requested order. */
export async function searchEvents(
  database: Pool,
  { zones }: Actor,
  filter: EventFilter,
): Promise<Outcome<readonly string[]>> {
  const values: unknown[] = [zones, NON_SEISMIC_CATEGORIES];
  const bind = (value: unknown, type = 'float8'): string => `$${values.push(value)}::${type}`;
  const within = (column: string, [min, max]: Range = [undefined, undefined]): string[] => [
    ...(min === undefined ? [] : [`${column} >= ${bind(min)}`]),
    ...(max === undefined ? [] : [`${column} <= ${bind(max)}`]),
  ];
  const { id, circle, updatedAfterMs, isCancelled, order = 'time', limit = Infinity, skip = 0 } = filter;
  const [fromMs, toMs] = filter.timeMs ?? [];
  const ofAlert = [`a.status = 'Actual'`, `coalesce(a.rule_kind, r.kind) = 'quorum'`, ALERT_READABLE_SQL];
  if (id !== undefined && !UUID.test(id)) return successResult([]);
  if (id !== undefined) ofAlert.push(`a.id = ${bind(id, 'uuid')}`);
  if (fromMs !== undefined) ofAlert.push(`a.raised_at >= to_timestamp(${bind(fromMs - RELOCATION_MARGIN_MS)} / 1000)`);
  if (toMs !== undefined) ofAlert.push(`a.raised_at <= to_timestamp(${bind(toMs + RELOCATION_MARGIN_MS)} / 1000)`);
  if (isCancelled !== undefined) {
    const isFalseAlarm = `coalesce(a.cause, '') ~* ${bind(FALSE_ALARM_CAUSE.source, 'text')}`;
    ofAlert.push(`(a.state = 'cancelled' OR ${isFalseAlarm}) = ${bind(isCancelled, 'boolean')}`);
  }

  const [west = -Infinity, east = Infinity] = filter.longitude ?? [];
  const ofEvent = [
    ...within('time_ms', filter.timeMs),
    ...within('lat', filter.latitude),
    ...(west > east ? [`(${within('lon', filter.longitude).join(' OR ')})`] : within('lon', filter.longitude)),
    ...within('depth_m', filter.depthM),
    ...within('magnitude', filter.magnitude),
  ];
  if (updatedAfterMs !== undefined) ofEvent.push(`updated_ms > ${bind(updatedAfterMs)}`);
  if (circle?.radiusDeg.some((degrees) => degrees !== undefined) === true) {
    const centre = `ST_MakePoint(${bind(circle.lon)}, ${bind(circle.lat)})::geography`;
    const degrees = `degrees(ST_Distance(ST_MakePoint(lon, lat)::geography, ${centre}, false) / ${EARTH_RADIUS_M})`;
    ofEvent.push(...within(degrees, circle.radiusDeg));
  }
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM (
       SELECT id, greatest(updated_ms, cause_ms) AS updated_ms, ${coordinate('lat')}, ${coordinate('lon')},
         coalesce((evidence#>>'{origin,time_us}')::float8 / 1000, began_ms) AS time_ms,
         (evidence#>>'{origin,depth_m}')::float8 AS depth_m, (evidence#>>'{shaking,magnitude}')::float8 AS magnitude
       FROM (${SELECT_ALERT_SQL} WHERE ${ofAlert.join(' AND ')}) alert WHERE ${IS_EARTHQUAKE}) event
     WHERE ${['true', ...ofEvent].join(' AND ')}
     ORDER BY ${ORDERS[order]}, id LIMIT ${bind(Math.min(limit, MAX_EVENTS + 1), 'bigint')} OFFSET ${bind(skip, 'bigint')}`,
    values,
  );
  return rows.length > MAX_EVENTS
    ? errorOutcome('payload-too-large', `more than the limit of ${MAX_EVENTS} events match: ask for a shorter period`)
    : successResult(rows.map((row) => row.id));
}

/** Finds one earthquake alert of any status. */
export async function findEarthquake(database: Pool, actor: Actor, id: string): Promise<Outcome<StoredAlert>> {
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  const { rowCount } = await database.query(
    `SELECT FROM (${SELECT_ALERT_SQL} WHERE a.id = $3) alert WHERE ${IS_EARTHQUAKE}`,
    [actor.zones, NON_SEISMIC_CATEGORIES, id],
  );
  return rowCount === 1 ? successResult(alert) : fieldErrorOutcome('alert', `${id} is not an earthquake alert`);
}
