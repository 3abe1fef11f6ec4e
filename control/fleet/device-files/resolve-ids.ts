import type { Pool } from 'pg';
import type { ImportRowError } from '../../../contracts/api/device-files.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import { deriveDeviceId } from '../../../core/identity/derive-device-id.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DeviceImportRow } from './device-table.ts';

export interface ResolvedIds {
  /** Device id by line number, for the rows that have only a name. */
  readonly ids: Readonly<Record<string, string>>;
  readonly errors: readonly ImportRowError[];
}

/**
 * A row without an id updates the device of that name, so that importing a file twice adds nothing. If there is no
 * such device, it gets a free id derived from its name.
 */
export async function resolveIdsFromNames(
  database: Pool,
  { zones }: Actor,
  rows: readonly DeviceImportRow[],
): Promise<ResolvedIds> {
  const byName = rows.filter(({ isByName }) => isByName);
  if (byName.length === 0) return { ids: {}, errors: [] };
  const { rows: stored } = await database.query<{ id: string; name: string | null }>(
    `SELECT id, CASE WHEN retired_at IS NULL AND ${deviceVisibleSql('$1')} THEN name END AS name FROM devices d
     WHERE name = ANY($2) OR id = ANY($3) OR regexp_replace(id, '-[0-9]+$', '') = ANY($3) ORDER BY id`,
    [zones, byName.map(({ device }) => device.name), byName.map(({ device }) => device.device)],
  );
  const listed = new Set<string>(rows.flatMap(({ isByName, device }) => (isByName ? [] : device.device)));
  const taken = new Set<string>([PROBE_DEVICE_ID, ...listed, ...stored.map(({ id }) => id)]);
  const namesakes = new Map<string | null, string[]>();
  for (const { id, name } of stored) {
    if (!listed.has(id)) namesakes.set(name, [...(namesakes.get(name) ?? []).slice(0, 2), id]);
  }
  const ids: Record<string, string> = {};
  const errors: ImportRowError[] = [];
  for (const { line, device } of byName) {
    const name = device.name ?? '';
    const same = namesakes.get(name) ?? [];
    if (same.length > 1) {
      errors.push({ line, column: null, detail: `several devices are named ${name} (${same.join(', ')}): add the id` });
    }
    const id = same[0] ?? deriveDeviceId(name, (each) => taken.has(each));
    taken.add(id);
    ids[line] = id;
  }
  return { ids, errors };
}

export function applyResolvedIds(
  rows: readonly DeviceImportRow[],
  ids: ResolvedIds['ids'],
): readonly DeviceImportRow[] {
  return rows.map((row) => {
    const id = ids[row.line] as DeviceImportRow['device']['device'] | undefined;
    return id === undefined ? row : { ...row, device: { ...row.device, device: id } };
  });
}
