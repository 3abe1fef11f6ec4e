import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** A reading as returned by the API and printed by the CLI. */
export interface StoredReading {
  /** ISO 8601 with microsecond precision. */
  readonly time: string;
  readonly metric: string;
  readonly value: number | string | boolean | null;
  readonly sum: number | null;
  readonly unit: string | null;
  readonly received_at: string;
  readonly late: boolean;
}

export interface ReadingsQuery {
  readonly device: string;
  readonly metrics: readonly string[] | undefined;
  /** Time range in Unix microseconds; `toUs` is exclusive. */
  readonly fromUs: number | undefined;
  readonly toUs: number | undefined;
  readonly limit: number;
}

const iso = (column: string): string => `to_char(${column} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`;
const time = (value: string): string => `timestamptz 'epoch' + ${value}::bigint * interval '1 microsecond'`;

/**
 * Returns a device's newest readings in ascending time order. An unknown metric name is an error, so that a typo is not
 * mistaken for a broken sensor.
 */
export async function listReadings(
  { database }: DatabaseStore,
  actor: Actor,
  query: ReadingsQuery,
): Promise<Outcome<readonly StoredReading[]>> {
  const { device, metrics, fromUs, toUs, limit } = query;
  const known = await database.query<{ names: readonly string[] }>(
    `SELECT ARRAY(SELECT name FROM metrics WHERE device_id = d.id ORDER BY metric_id) AS names
     FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`,
    [device, actor.zones],
  );
  const names = known.rows[0]?.names;
  if (names === undefined) return deviceNotFound(device);
  const unknown = metrics?.find((metric) => !names.includes(metric));
  if (unknown !== undefined) {
    return rejectWith('metric-unknown', `${device} has no metric ${unknown}: it has ${names.join(', ') || 'none yet'}`);
  }
  // One index scan per metric: a single scan would have to sort all rows.
  const { rows } = await database.query<StoredReading>(
    `SELECT ${iso('r.time')} AS time, m.name AS metric, m.unit, r.value_sum AS sum, r.late, ${iso('r.received_at')} AS received_at,
            coalesce(to_jsonb(r.value), to_jsonb(r.value_string), to_jsonb(r.value_bool)) AS value
     FROM metrics m CROSS JOIN LATERAL (
       SELECT * FROM readings WHERE device_id = m.device_id AND metric_id = m.metric_id
         AND time >= coalesce(${time('$3')}, '-infinity') AND time < coalesce(${time('$4')}, 'infinity')
       ORDER BY time DESC LIMIT $5
     ) r
     WHERE m.device_id = $1 AND ($2::text[] IS NULL OR m.name = ANY($2))
     ORDER BY r.time DESC, m.metric_id LIMIT $5`,
    [device, metrics ?? null, fromUs ?? null, toUs ?? null, limit],
  );
  return accept(rows.reverse());
}
