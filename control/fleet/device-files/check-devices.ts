import type { ImportRowError } from '../../../contracts/api/device-files.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { runThrottled, type DatabaseBudget } from '../../alerting/backtest/database-budget.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { DeviceImportRow } from './device-table.ts';

export interface ImportCheckResult {
  /** Device ids that are not registered yet. */
  readonly unknown: ReadonlySet<string>;
  readonly errors: readonly ImportRowError[];
}

interface CheckedRow {
  readonly id: string;
  readonly is_known: boolean;
  readonly is_retired: boolean;
  readonly is_seen: boolean;
  readonly is_inside: boolean;
}

const BATCH_SIZE = 1000;

/** Validates import rows against the registry before anything is written. */
export async function checkImportRows(
  { database }: DatabaseStore,
  { zones, name }: Actor,
  rows: readonly DeviceImportRow[],
  pace: DatabaseBudget,
): Promise<ImportCheckResult> {
  const unknown = new Set<string>();
  const errors: ImportRowError[] = [];
  for (let from = 0; from < rows.length; from += BATCH_SIZE) {
    const batch = rows.slice(from, from + BATCH_SIZE);
    const { rows: checked } = await runThrottled(pace, async () =>
      database.query<CheckedRow>(
        `SELECT given.id, d.id IS NOT NULL AS is_known, d.retired_at IS NOT NULL AS is_retired, ${deviceVisibleSql('$2')} AS is_seen,
                $2::text[] IS NULL OR (given.lat IS NULL AND d.id IS NOT NULL) OR EXISTS (
                  SELECT 1 FROM zones z WHERE z.id = ANY($2)
                    AND ST_Covers(z.area, ST_SetSRID(ST_MakePoint(given.lon, given.lat), 4326))) AS is_inside
         FROM json_to_recordset($1) AS given (id text, lat float8, lon float8) LEFT JOIN devices d ON d.id = given.id`,
        [JSON.stringify(batch.map(({ device: { device: id, lat, lon } }) => ({ id, lat, lon }))), zones],
      ),
    );
    const byId = new Map(checked.map((row) => [row.id, row]));
    for (const { line, device } of batch) {
      const found = byId.get(device.device);
      if (found?.is_known !== true) unknown.add(device.device);
      const detail = found && explain(found, name);
      if (detail !== undefined) errors.push({ line, column: null, detail });
    }
  }
  return { unknown, errors };
}

function explain(row: CheckedRow, actor: string): string | undefined {
  if (row.is_known && !row.is_seen) return `the device ${row.id} already exists`;
  if (row.is_retired) return `${row.id} is retired: give the new device another id, or re-enable the retired one`;
  return row.is_inside ? undefined : `${row.id} would be outside the zones of ${actor}`;
}
