import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { RunDevice, RunPack } from '../../../core/detection/engine/detection-run.ts';
import { LONGEST_WAIT_S } from '../../../core/detection/engine/timers.ts';
import { readAreas } from '../../../core/detection/engine/rule-index.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import { HELD_AFTER_US, LATE_AFTER_US } from '../../../core/telemetry/reading.ts';
import { isSeenBy, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { HISTORY_COLUMNS, packsOf, type HistoryRow } from './history-packs.ts';

/** A window that had so many readings is followed by a shorter one, and one with few by a longer one. */
const MANY = 50_000;
const FEW = 5000;
const FIRST_WINDOW_US = 60_000_000;
const LONGEST_WINDOW_US = 3_600_000_000;
const SHORTEST_WINDOW_US = 1_000_000;
/** Readings are admitted that are a little ahead of us. */
export const AHEAD_US = 600_000_000;
/** Silence for longer than a day is looked for in what came with the times of a day. */
const LONGEST_SILENCE_S = 86_400;

export interface StoredWorld {
  readonly devices: readonly RunDevice[];
  readonly areas: ReadonlyMap<string, ZoneArea>;
  /** Without a position: no rule over several devices can use them. */
  readonly withoutPosition: number;
}

/** The registry as it is now, as far as the actor sees it: what devices and zones were then is not kept. */
export async function readWorld({ database }: DatabaseStore, { zones: own }: Actor): Promise<StoredWorld> {
  const devices = await database.query<{
    id: string;
    site: string | null;
    owner: string | null;
    status: CapStatus;
    tags: string[];
    isMobile: boolean;
    lat: number | null;
    lon: number | null;
    zones: string[];
  }>(
    `SELECT id, site, owner, status, tags, class = 'mobile' AS "isMobile",
             ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon,
             ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry) ORDER BY z.id) AS zones
      FROM devices d WHERE ${isSeenBy('$1')}`,
    [own],
  );
  const zones = await database.query<{ id: string; area: unknown }>(
    'SELECT id, ST_AsGeoJSON(area)::json AS area FROM zones',
  );
  return {
    devices: devices.rows.map(({ id, lat, lon, ...device }) => ({
      device: id,
      ...device,
      position: lat === null || lon === null ? undefined : { lat, lon },
    })),
    areas: readAreas(zones.rows.map(({ id, area }) => [id, area])),
    withoutPosition: devices.rows.filter(({ lat }) => lat === null).length,
  };
}

/** One index scan a metric, so that a window costs what is in it. */
const WINDOW = `
  SELECT m.device_id, m.name, m.unit, r.*
    FROM metrics m
    CROSS JOIN LATERAL (
      SELECT ${HISTORY_COLUMNS}
        FROM readings
       WHERE device_id = m.device_id AND metric_id = m.metric_id
         AND time >= timestamptz 'epoch' + ($1::bigint - $5::bigint) * interval '1 microsecond'
         AND time < timestamptz 'epoch' + ($2::bigint + ${AHEAD_US}) * interval '1 microsecond'
         AND received_at >= timestamptz 'epoch' + $1::bigint * interval '1 microsecond'
         AND received_at < timestamptz 'epoch' + $2::bigint * interval '1 microsecond'
         AND (NOT late OR $6)
    ) r
   WHERE (m.name = ANY($3) OR ($4 AND m.unit IN ('lat', 'lon')))
     AND ($7::text[] IS NULL OR EXISTS (SELECT 1 FROM devices d WHERE d.id = m.device_id AND ${isSeenBy('$7')}))
   ORDER BY received_us, device_id, time_us, name`;

/** What of the history is of interest. */
export interface OfInterest {
  readonly metrics: readonly string[];
  /** Reported positions. */
  readonly positions: boolean;
  /** How old readings may have been when they came, in seconds; 0 for those that were not late. */
  readonly oldestS: number;
}

export function interestOf(rules: readonly Rule[]): OfInterest {
  const metrics = rules.flatMap((rule) => ('scope' in rule && 'metrics' in rule.scope ? rule.scope.metrics : []));
  const ages = rules.map((rule) => {
    if (rule.kind === 'absence') return Math.min(rule.absent_s, LONGEST_SILENCE_S);
    return 'lateness_s' in rule && rule.lateness_s > LONGEST_WAIT_S ? rule.lateness_s : 0;
  });
  return {
    metrics: [...new Set(metrics)],
    positions: rules.some(({ kind }) => kind === 'geofence'),
    oldestS: Math.max(0, ...ages),
  };
}

/**
 * What was stored, as it came: all of one device at one time is a pack.
 *
 * @param fromUs of the arrival, Unix microseconds; `toUs` does not belong to it
 */
export async function* readHistory(
  { database }: DatabaseStore,
  { zones: own }: Actor,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
  { metrics, positions, oldestS }: OfInterest,
): AsyncGenerator<RunPack> {
  // Of a clock that is behind all times are older.
  const oldestUs = HELD_AFTER_US + LATE_AFTER_US + Math.ceil(oldestS * 1e6);
  const longestUs = Math.max(LONGEST_WINDOW_US, oldestUs);
  let widthUs = FIRST_WINDOW_US;
  let atUs = fromUs;
  while (atUs < toUs) {
    const endUs = Math.min(toUs, atUs + widthUs);
    const values = [atUs, endUs, metrics, positions, oldestUs, oldestS > 0, own];
    const { rows } = await database.query<HistoryRow>(WINDOW, values);
    yield* packsOf(rows);
    if (rows.length > MANY) widthUs = Math.max(SHORTEST_WINDOW_US, Math.round(widthUs / 2));
    else if (rows.length < FEW) widthUs = Math.min(longestUs, widthUs * 2);
    atUs = endUs;
  }
}
