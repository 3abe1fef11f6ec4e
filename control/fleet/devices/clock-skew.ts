import type { Pool } from 'pg';
import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';

export interface ClockSkewSummary {
  /** Number of devices seen in the last day whose clock offset exceeds the warning threshold. */
  readonly count: number;
  /** The devices with the largest clock offsets. */
  readonly furthest: readonly { readonly device: string; readonly offsetMs: number }[];
}

export async function loadClockSkewSummary(database: Pool, furthest: number): Promise<ClockSkewSummary> {
  const { rows } = await database.query<{ device: string; offsetMs: number; count: number }>(
    `SELECT c.device_id AS device, c.offset_ms AS "offsetMs", (count(*) OVER ())::int AS count
     FROM device_clocks c JOIN devices d ON d.id = c.device_id AND NOT d.disabled
     WHERE abs(c.offset_ms) > $1 AND c.updated_at > now() - interval '1 day'
     ORDER BY abs(c.offset_ms) DESC, c.device_id LIMIT $2`,
    [CLOCK_SKEW_WARNING_MS, furthest],
  );
  return { count: rows[0]?.count ?? 0, furthest: rows.map(({ device, offsetMs }) => ({ device, offsetMs })) };
}
