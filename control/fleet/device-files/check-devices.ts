import type { ImportMistake } from '../../../contracts/api/device-files.ts';
import { isSeenBy, type Actor } from '../../actor.ts';
import { askInTurn, type Pace } from '../../alerting/backtest/pace.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { DeviceRow } from './device-table.ts';

export interface CheckedDevices {
  /** Ids that nobody has yet. */
  readonly unknown: ReadonlySet<string>;
  readonly mistakes: readonly ImportMistake[];
}

interface CheckedRow {
  readonly id: string;
  readonly is_known: boolean;
  readonly is_retired: boolean;
  readonly is_seen: boolean;
  readonly is_inside: boolean;
}

const AT_ONCE = 1000;

/** What the registry has to say of devices before any of them is written. */
export async function checkDevices(
  { database }: DatabaseStore,
  { zones, name }: Actor,
  rows: readonly DeviceRow[],
  pace: Pace,
): Promise<CheckedDevices> {
  const unknown = new Set<string>();
  const mistakes: ImportMistake[] = [];
  for (let from = 0; from < rows.length; from += AT_ONCE) {
    const some = rows.slice(from, from + AT_ONCE);
    const { rows: checked } = await askInTurn(pace, async () =>
      database.query<CheckedRow>(
        `SELECT given.id, d.id IS NOT NULL AS is_known, d.retired_at IS NOT NULL AS is_retired, ${isSeenBy('$2')} AS is_seen,
                $2::text[] IS NULL OR (given.lat IS NULL AND d.id IS NOT NULL) OR EXISTS (
                  SELECT 1 FROM zones z WHERE z.id = ANY($2)
                    AND ST_Covers(z.area, ST_SetSRID(ST_MakePoint(given.lon, given.lat), 4326))) AS is_inside
         FROM json_to_recordset($1) AS given (id text, lat float8, lon float8) LEFT JOIN devices d ON d.id = given.id`,
        [JSON.stringify(some.map(({ device: { device: id, lat, lon } }) => ({ id, lat, lon }))), zones],
      ),
    );
    const byId = new Map(checked.map((row) => [row.id, row]));
    for (const { line, device } of some) {
      const found = byId.get(device.device);
      if (found?.is_known !== true) unknown.add(device.device);
      const detail = found && explain(found, name);
      if (detail !== undefined) mistakes.push({ line, column: null, detail });
    }
  }
  return { unknown, mistakes };
}

function explain(row: CheckedRow, actor: string): string | undefined {
  if (row.is_known && !row.is_seen) return `the device ${row.id} already exists`;
  if (row.is_retired) return `${row.id} is retired: give the new device another id, or take the old one back`;
  return row.is_inside ? undefined : `${row.id} would stand outside the zones of ${actor}`;
}
