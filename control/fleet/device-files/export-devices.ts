import { DEVICE_CSV_COLUMNS, type DeviceExportFormat } from '../../../contracts/api/device-files.ts';
import { successResult } from '../../../core/result.ts';
import { BYTE_ORDER_MARK, formatCsvLine } from '../../../core/text/format-csv.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

interface ExportedDevice {
  readonly id: string;
  readonly name: string | null;
  readonly class: string;
  readonly status: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly tags: readonly string[];
  readonly lat: number | null;
  readonly lon: number | null;
  readonly altitude_m: number | null;
}

const BATCH_SIZE = 1000;

export async function auditDeviceExport(
  { database }: DatabaseStore,
  actor: Actor,
  format: DeviceExportFormat,
): Promise<Outcome<object>> {
  return await changeWithAudit(database, actor, 'viewer', () => {
    const event = { action: 'device.export', subject: 'device:*', before: null, after: { format } } as const;
    return Promise.resolve(successResult({ result: {}, audit: [event] }));
  });
}

/** Streams all non-retired devices in batches, ordered by id, in the format that the import accepts. */
export async function* exportDevices(
  { database }: DatabaseStore,
  { zones }: Actor,
  format: DeviceExportFormat,
  hasBom = false,
): AsyncGenerator<string> {
  if (format === 'csv') yield `${hasBom ? BYTE_ORDER_MARK : ''}${formatCsvLine(DEVICE_CSV_COLUMNS)}\r\n`;
  let after = '';
  for (;;) {
    const { rows } = await database.query<ExportedDevice>(
      `SELECT d.id, d.name, d.class, d.status, d.site, d.owner, d.tags, ST_Y(d.position::geometry) AS lat,
              ST_X(d.position::geometry) AS lon, d.altitude_m
       FROM devices d WHERE d.retired_at IS NULL AND d.id > $2 AND ${deviceVisibleSql('$1')} ORDER BY d.id LIMIT $3`,
      [zones, after, BATCH_SIZE],
    );
    yield rows.map((row) => (format === 'csv' ? `${formatRow(row)}\r\n` : `${JSON.stringify(row)}\n`)).join('');
    if (rows.length < BATCH_SIZE) return;
    after = rows.at(-1)?.id ?? '';
  }
}

function formatRow({ tags, ...device }: ExportedDevice): string {
  return formatCsvLine(DEVICE_CSV_COLUMNS.map((column) => (column === 'tags' ? tags.join(' ') : device[column])));
}
