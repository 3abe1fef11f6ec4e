import type { Pool } from 'pg';
import type { DeviceClockStatus } from '../../../contracts/api/devices.ts';
import { quorumClockToleranceS } from '../../../core/detection/engine/clock-tolerance.ts';
import { successResult } from '../../../core/result.ts';
import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { DeviceDetailStores } from './load-device-details.ts';
import { deviceNotFound } from './stored-device.ts';
import { deviceZonesSql } from '../zones/device-in-zone.ts';

interface ClockRow {
  readonly offset_ms: number | null;
  readonly samples_ms: readonly number[] | null;
  readonly updated_at: Date | null;
  readonly zones: readonly string[];
  readonly tags: readonly string[];
  readonly metrics: readonly string[];
}

/** Returns a device's clock offset and the tightest tolerance of the rules that apply to it. */
export async function loadDeviceClockStatus(
  { database, rules }: DeviceDetailStores,
  actor: Actor,
  id: string,
): Promise<Outcome<DeviceClockStatus>> {
  const { rows } = await database.query<ClockRow>(
    `SELECT c.offset_ms, c.samples_ms, c.updated_at, d.tags,
       ${deviceZonesSql()} AS zones,
       ARRAY(SELECT name FROM metrics m WHERE m.device_id = d.id) AS metrics
     FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id WHERE d.id = $1 AND ${deviceVisibleSql('$2')}`,
    [id, actor.zones],
  );
  const [clock] = rows;
  if (clock === undefined) return deviceNotFound(id);
  const { zones, tags, metrics, samples_ms: samples, updated_at: updatedAt } = clock;
  const { quorums } = await rules.applicableTo({ device: id, zones, tags }, metrics);
  const tolerances = quorums.map((quorum) => quorumClockToleranceS(quorum) * 1000);
  const at = updatedAt?.toISOString() ?? null;
  return successResult({
    behind_ms: clock.offset_ms,
    samples: (samples ?? []).map((behind, index, all) => ({
      behind_ms: behind,
      at: index === all.length - 1 ? at : null,
    })),
    updated_at: at,
    tolerance_ms: tolerances.length === 0 ? null : Math.min(...tolerances),
  });
}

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

/** How far a device clock is behind the server, in milliseconds; negative if ahead. */
interface DeviceClockOffset {
  readonly offset_ms: number;
  readonly lowest_ms: number;
  readonly highest_ms: number;
  readonly envelopes: number;
  readonly updated_at: string;
  readonly device: string;
}

/** Lists device clock offsets, largest first. */
export async function listClockOffsets(
  { database }: DatabaseStore,
  actor: Actor,
  limit: number,
): Promise<readonly DeviceClockOffset[]> {
  // Clocks of devices that are no longer registered are visible only to users without zone limits.
  const { rows } = await database.query<DeviceClockOffset>(
    `SELECT offset_ms, lowest_ms, highest_ms, envelopes::float8 AS envelopes,
            to_char(updated_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS updated_at, device_id AS device
     FROM device_clocks LEFT JOIN devices d ON d.id = device_id
     WHERE ${deviceVisibleSql('$2')} ORDER BY abs(offset_ms) DESC, device_id LIMIT $1`,
    [limit, actor.zones],
  );
  return rows;
}
