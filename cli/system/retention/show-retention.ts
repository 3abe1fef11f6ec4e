import { listTableStorageUsage, type TableStorageUsage } from '../../../control/system/retention/storage-growth.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { formatTable } from '../../output/table.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { isRetentionPaused, loadEffectiveRetention } from './find-retention.ts';
import { formatBytes, isoDay } from './format-size.ts';

interface TableOutput {
  readonly table: string;
  /** Retention in days; null means forever. */
  readonly keep_days: number | null;
  readonly bytes: number;
  readonly partitions: readonly PartitionOutput[];
}

interface PartitionOutput {
  readonly partition: string;
  /** Exclusive end date of the partition. */
  readonly ends: string;
  readonly bytes: number;
  readonly estimated_rows: number;
  /** Whether the worker will drop the partition at its next retention check. */
  readonly due: boolean;
}

export async function showRetention(options: OutputOptions): Promise<void> {
  const [stored, { days, source }, isPaused] = await withCommandStores((stores) =>
    Promise.all([
      listTableStorageUsage(stores),
      loadEffectiveRetention(stores.redisUrl),
      isRetentionPaused(stores.redisUrl).catch(() => false),
    ]),
  );
  const tables = stored.map((table) => describe(table, days[table.table] ?? null));
  printResult(options, { tables }, format(tables));
  if (isPaused) printNotice('note: nothing is dropped until you confirm the date with "telltale retention resume"');
  if (source === 'settings' && options.json !== true) {
    printNotice("note: no running worker reported its retention periods, so these are from this command's settings");
  }
}

function describe({ table, bytes, partitions }: TableStorageUsage, keepDays: number | null): TableOutput {
  const endedByMs = keepDays === null ? -Infinity : Date.now() - keepDays * DAY_MS;
  const shown = partitions.map(({ name, endMs, bytes: size, rows }) => ({
    partition: name,
    ends: isoDay(endMs),
    bytes: size,
    estimated_rows: rows,
    due: endMs <= endedByMs,
  }));
  return { table, keep_days: keepDays, bytes, partitions: shown };
}

function format(tables: readonly TableOutput[]): readonly string[] {
  const rows = tables.flatMap(({ table, keep_days: keepDays, bytes, partitions }) => [
    [table, keepDays === null ? 'for ever' : `${keepDays} days`, '', formatBytes(bytes), '', ''],
    ...partitions.map((each) => [
      '',
      '',
      each.partition,
      formatBytes(each.bytes),
      String(each.estimated_rows),
      each.due ? 'due to be dropped' : '',
    ]),
  ]);
  return formatTable(['table', 'kept', 'partition', 'size', 'rows (estimate)', ''], rows);
}
