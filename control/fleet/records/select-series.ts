import type { Pool } from 'pg';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { EMBEDDED_DATABASE_BUDGET, POSTGRES_SERVER_BUDGET } from '../../alerting/backtest/database-budget.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { deviceInZoneSql } from '../zones/device-in-zone.ts';

export interface RecordSelection {
  readonly device?: readonly string[] | undefined;
  readonly metric?: readonly string[] | undefined;
}

export interface RecordDevice {
  readonly id: string;
  readonly name: string | null;
  readonly site: string | null;
  readonly created_at: Date;
  readonly retired_at: Date | null;
  readonly report_interval_s: number | null;
}

const DEVICES_PER_PAGE = 200;
const SELECTED = `($2::text[] IS NULL OR d.id = ANY($2)) AND ${deviceVisibleSql('$1')}`;

/** A pool with one connection belongs to the embedded database, or is otherwise shared by everything. */
export const budgetOf = (database: Pool) =>
  database.options.max === 1 ? EMBEDDED_DATABASE_BUDGET : POSTGRES_SERVER_BUDGET;

/** Rejects unknown devices and metrics, so that a typo does not produce an empty record. */
export async function checkSelection(
  database: Pick<Pool, 'query'>,
  { zones }: Actor,
  { device: ids, metric: names }: RecordSelection,
): Promise<Outcome<null>> {
  if (ids !== undefined) {
    const { rows } = await database.query<{ id: string }>(`SELECT id FROM devices d WHERE ${SELECTED}`, [zones, ids]);
    const found = new Set(rows.map(({ id }) => id));
    const missing = ids.find((id) => !found.has(id));
    if (missing !== undefined) return deviceNotFound(missing);
  }
  if (names === undefined) return successResult(null);
  const { rows } = await database.query<{ name: string }>(
    `SELECT DISTINCT m.name FROM metrics m JOIN devices d ON d.id = m.device_id WHERE m.name = ANY($3) AND ${SELECTED}`,
    [zones, ids ?? null, names],
  );
  const unknown = names.find((name) => !rows.some((row) => row.name === name));
  return unknown === undefined
    ? successResult(null)
    : errorOutcome('metric-unknown', `none of the devices has the metric ${unknown}`);
}

/**
 * Lists the selected devices that are now in a site or zone. Without a zone, returns the selection as it is.
 * @param inServiceAtMs leaves out the devices that were retired by then
 */
export async function narrowToZone(
  database: Pick<Pool, 'query'>,
  actor: Actor,
  { device, zone }: { readonly device?: string[] | undefined; readonly zone?: string | undefined },
  inServiceAtMs?: number,
  mayBeEmpty = false,
): Promise<Outcome<string[] | undefined>> {
  if (zone === undefined) return successResult(device);
  const checked = await checkSelection(database, actor, { device });
  if (!checked.ok) return checked;
  const { rows } = await database.query<{ devices: string[] }>(
    `SELECT ARRAY(SELECT d.id FROM devices d WHERE ${SELECTED} AND ${deviceInZoneSql('z')}
       AND (d.retired_at <= $4::timestamptz) IS NOT true ORDER BY d.id) AS devices
     FROM zones z WHERE z.id = $3 AND ($1::text[] IS NULL OR z.id = ANY($1))`,
    [actor.zones, device ?? null, zone, inServiceAtMs === undefined ? null : new Date(inServiceAtMs)],
  );
  const devices = rows[0]?.devices;
  if (devices === undefined) {
    const lists = '"telltale sites list" or "telltale zones list"';
    return fieldErrorOutcome('zone', `must be the id of a site or zone, and there is none named ${zone}: see ${lists}`);
  }
  if (devices.length > 0 || mayBeEmpty) return successResult(devices);
  const lacking = device === undefined ? 'no devices' : 'none of the chosen devices';
  return fieldErrorOutcome('zone', `has ${lacking}: choose another site or zone`);
}

/** Yields the selected devices in pages, ordered by id. Includes retired devices, whose history is still a record. */
export async function* pageSelectedDevices(
  database: Pool,
  { zones }: Actor,
  ids: RecordSelection['device'],
): AsyncGenerator<readonly RecordDevice[], undefined> {
  for (let after: string | undefined = ''; after !== undefined;) {
    const { rows }: { rows: RecordDevice[] } = await database.query<RecordDevice>(
      `SELECT id, name, site, created_at, retired_at, report_interval_s FROM devices d
       WHERE ${SELECTED} AND d.id > $3 ORDER BY d.id LIMIT ${DEVICES_PER_PAGE}`,
      [zones, ids ?? null, after],
    );
    yield rows;
    after = rows[DEVICES_PER_PAGE - 1]?.id;
  }
}
