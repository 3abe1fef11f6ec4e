import type { Pool } from 'pg';
import { STATUS_HOURS, hourStatusSchema, type HourStatus } from '../../../contracts/api/overview.ts';
import type { CapStatus, Severity } from '../../../core/alerts/alert.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { alertVisibleSql, unixMsSql } from '../../alerting/alerts/stored-alert.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneScope } from '../../zone-scope.ts';

const HOUR_MS = HOUR_S * 1000;
const ALERTS_TTL_MS = 2000;
const PRESENCE_TTL_MS = 30_000;
const MAX_CACHED = 100;

/** A status that a device had from one hour of the bar to another, inclusive. */
export interface StatusSpan {
  readonly status: HourStatus;
  readonly first: number;
  readonly last: number;
}

type DeviceSpan = StatusSpan & { readonly device: string };
type AlertRow = Omit<DeviceSpan, 'status'> & { readonly severity: Severity; readonly status: CapStatus };

/** SQL expression: the place in the bar, which starts at $2, of a time in Unix milliseconds. */
const hourSql = (ms: string): string => `floor((${ms} - ${unixMsSql('$2::timestamptz')}) / ${HOUR_MS})::int`;

/** An alert counts from when it was due. The value may have been beyond its limit for hours before that limit was set. */
const SELECT_ALERTS = `
  SELECT DISTINCT a.subject AS device, a.severity, a.status,
    ${hourSql(unixMsSql('a.raised_at'))} AS first,
    ${hourSql(unixMsSql('coalesce(a.ended_at, now())'))} AS last
  FROM alerts a WHERE (a.state = 'active' OR a.ended_at >= $2) AND ${alertVisibleSql('$1')}`;

/** Samples from before a device's first reading count it as offline, so that hour is never marked. */
const SELECT_PRESENCE = `
  SELECT h.device_id AS device, bar.place AS first, bar.place AS last,
    CASE WHEN h.heard < h.samples AND h.time > born.at THEN 'offline' WHEN h.heard > 0 THEN 'ok' ELSE 'none' END AS status
  FROM (SELECT device_id, min(created_at) AS at FROM metrics WHERE device_id = ANY($1) GROUP BY device_id) born
  JOIN device_hours h ON h.device_id = born.device_id AND h.time >= $2,
    LATERAL (SELECT ${hourSql(unixMsSql('h.time'))} AS place) bar
  UNION ALL
  SELECT device_id, ${hourSql(unixMsSql('starts_at'))}, ${hourSql(unixMsSql('least(ends_at, now())'))}, 'maintenance'
  FROM device_maintenance WHERE device_id = ANY($1) AND ends_at > $2 AND starts_at <= now()`;

/** The start of the bar's first hour. Its last hour is the current one. */
export const barStartMs = (): number => (Math.floor(Date.now() / HOUR_MS) - (STATUS_HOURS - 1)) * HOUR_MS;

export const hourOf = (ms: number, fromMs: number): number => Math.floor((ms - fromMs) / HOUR_MS);

/** Gives each hour the most important status that it had. */
export function toHours(spans: Iterable<StatusSpan>): HourStatus[] {
  const ranked = hourStatusSchema.options;
  const hours = Array.from({ length: STATUS_HOURS }, (): HourStatus => 'none');
  for (const { status, first, last } of spans) {
    for (let hour = Math.max(0, first); hour <= Math.min(last, STATUS_HOURS - 1); hour += 1) {
      if (ranked.indexOf(status) < ranked.indexOf(hours[hour] ?? 'none')) hours[hour] = status;
    }
  }
  return hours;
}

type SpansByDevice = ReadonlyMap<string, readonly StatusSpan[]>;

/** Reads what happened to devices in the last 24 hours. All consoles that show the same devices share the statements. */
export class StatusSpanReader {
  readonly #database: Pool;
  readonly #alerts = new TtlCache<SpansByDevice>(ALERTS_TTL_MS, MAX_CACHED);
  readonly #presence = new TtlCache<SpansByDevice>(PRESENCE_TTL_MS, MAX_CACHED);

  constructor(database: Pool) {
    this.#database = database;
  }

  async readAlerts(zones: ZoneScope, fromMs: number): Promise<SpansByDevice> {
    return await this.#alerts.get(JSON.stringify([zones, fromMs]), async () => {
      const { rows } = await this.#database.query<AlertRow>(SELECT_ALERTS, [zones, new Date(fromMs)]);
      const spans = rows.map(({ severity, status, ...span }): DeviceSpan => {
        return { ...span, status: status === 'Actual' ? (severity.toLowerCase() as Lowercase<Severity>) : 'exercise' };
      });
      return Map.groupBy(spans, ({ device }) => device);
    });
  }

  /** The hours in which the devices were online, offline or in maintenance. */
  async readPresence(devices: readonly string[], fromMs: number): Promise<SpansByDevice> {
    return await this.#presence.get(JSON.stringify([devices, fromMs]), async () => {
      const { rows } = await this.#database.query<DeviceSpan>(SELECT_PRESENCE, [devices, new Date(fromMs)]);
      return Map.groupBy(rows, ({ device }) => device);
    });
  }
}
