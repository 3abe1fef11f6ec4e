import type { ListedDevice, MapDevice } from '../../../contracts/api/devices.ts';
import type { Named, Point } from '../../../contracts/api/parts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseRefusals } from '../../../contracts/redis/refusal.ts';
import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { HeardFleet } from './contacts.ts';
import { describeProblems } from './describe-health.ts';
import { readProblemsOf } from './sensor-health.ts';

export interface SummaryRow {
  readonly id: string;
  readonly name: string | null;
  readonly disabled: boolean;
  readonly lat: number | null;
  readonly lon: number | null;
  /** When it was heard, as far as the database knows; Unix milliseconds. */
  readonly heard_ms: number | null;
}

/** Needs `device_clocks c` beside `devices d`. */
export const SUMMARY = `d.id, d.name, d.disabled, ST_Y(d.position::geometry) AS lat, ST_X(d.position::geometry) AS lon,
  floor(extract(epoch FROM c.updated_at) * 1000)::float8 AS heard_ms`;

export const pointOf = ({ lat, lon }: Pick<SummaryRow, 'lat' | 'lon'>): Point | null =>
  lat === null || lon === null ? null : { type: 'Point', coordinates: [lon, lat] };

export function summarise(row: SummaryRow, fleet: HeardFleet): MapDevice {
  const heardMs = heardAtMs(row, fleet);
  return {
    id: row.id,
    name: row.name,
    state: fleet.stateOf(row),
    heard_at: heardMs === null ? null : new Date(heardMs).toISOString(),
    position: pointOf(row),
  };
}

function heardAtMs({ id, heard_ms: storedMs }: SummaryRow, fleet: HeardFleet): number | null {
  const contact = fleet.find(id);
  return contact === undefined ? storedMs : Math.max(Math.floor(contact.atUs / 1000), storedMs ?? 0);
}

export interface ListedRow extends SummaryRow {
  readonly class: 'fixed' | 'mobile';
  readonly status: CapStatus;
  readonly tags: readonly string[];
  readonly zones: readonly Named[];
  readonly offset_ms: number | null;
}

/** $1 are the zones of the actor, who hears of no others. */
export const LISTED = `${SUMMARY}, d.class, d.status, d.tags, c.offset_ms,
  (SELECT coalesce(jsonb_agg(jsonb_build_object('id', z.id, 'name', z.name) ORDER BY z.name, z.id), '[]') FROM zones z
   WHERE ST_Covers(z.area, d.position::geometry) AND ($1::text[] IS NULL OR z.id = ANY($1))) AS zones`;

/** With why those are silent that send and are refused. */
export async function describeListed(
  redis: Redis,
  fleet: HeardFleet,
  rows: readonly ListedRow[],
): Promise<readonly ListedDevice[]> {
  const refusals = rows.length === 0 ? [] : await redis.hmget(redisKeys.refusals, ...rows.map(({ id }) => id));
  const problems = await readProblemsOf(
    redis,
    rows.flatMap(({ id, disabled }) => (disabled ? [] : [id])),
  );
  return rows.map((row, index) => {
    const summary = summarise(row, fleet);
    const contact = fleet.find(row.id);
    const [newest] = parseRefusals(refusals[index] ?? null);
    const isRefused = newest !== undefined && newest.at_ms > (heardAtMs(row, fleet) ?? 0);
    const isLate = summary.state === 'late' && contact !== undefined;
    return {
      ...summary,
      class: row.class,
      status: row.status,
      zones: [...row.zones],
      tags: [...row.tags],
      behind_ms: row.offset_ms,
      refused: isRefused ? newest.code : null,
      late_by_s: isLate ? (contact.atUs - contact.newestUs) / 1e6 : null,
      ...(problems.has(row.id) && { problems: describeProblems(problems.get(row.id) ?? []) }),
    };
  });
}
