import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { MaintenancePeriod } from '../../../contracts/api/maintenance.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { decodePageCursor, pageOfRows, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

export const isoTimeSql = (column: string): string =>
  `to_char(${column} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

const PERIOD_JSON = `jsonb_build_object('starts_at', ${isoTimeSql('p.starts_at')}, 'ends_at', ${isoTimeSql('p.ends_at')},
  'note', p.note, 'started_by', p.started_by)`;

/** SQL for the current maintenance period of the device `d`, as the API's JSON; null if there is none. */
export const CURRENT_MAINTENANCE_SQL = `(SELECT ${PERIOD_JSON} FROM device_maintenance p
  WHERE p.device_id = d.id AND p.ends_at > now() ORDER BY p.starts_at DESC LIMIT 1)`;

export const IN_MAINTENANCE_SQL = 'd.id IN (SELECT device_id FROM device_maintenance WHERE ends_at > now())';

export interface MaintenancePeriodsQuery extends PageQuery {
  readonly device?: readonly string[] | undefined;
  /** RFC 3339. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** Lists the past and current maintenance periods that overlap the range, newest first. */
export async function listMaintenancePeriods(
  { database }: DatabaseStore,
  actor: Actor,
  { device, from, to, limit, after }: MaintenancePeriodsQuery,
): Promise<Outcome<PageOf<MaintenancePeriod>>> {
  const cursor = decodePageCursor(z.tuple([z.iso.datetime(), z.string()]), after);
  if (!cursor.ok) return cursor;
  const { rows } = await database.query<{ period: MaintenancePeriod }>(
    `SELECT ${PERIOD_JSON} || jsonb_build_object('device', d.id) AS period
     FROM device_maintenance p JOIN devices d ON d.id = p.device_id
     WHERE ${deviceVisibleSql('$1')} AND ($2::text[] IS NULL OR d.id = ANY($2))
       AND ($3::timestamptz IS NULL OR p.ends_at > $3) AND ($4::timestamptz IS NULL OR p.starts_at < $4)
       AND ($5::timestamptz IS NULL OR (p.starts_at, d.id) < ($5, $6::text))
     ORDER BY p.starts_at DESC, d.id DESC LIMIT $7`,
    [actor.zones, device ?? null, from ?? null, to ?? null, ...(cursor.value ?? [null, null]), limit + 1],
  );
  return successResult(
    pageOfRows(rows, limit, {
      map: ({ period }) => period,
      sortKey: ({ period }) => [period.starts_at, period.device],
    }),
  );
}
