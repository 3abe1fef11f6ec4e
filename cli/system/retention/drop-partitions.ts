import {
  dropPartition,
  listOldPartitions,
  type ExpiredPartition,
} from '../../../control/system/retention/drop-partition.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { PARTITIONED_TABLES } from '../../../platform/postgres/partitioned-tables.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { openProgressBar } from '../../output/progress.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { formatBytes } from './format-size.ts';

interface DropOptions extends OutputOptions {
  readonly before: string;
  readonly table?: readonly string[];
  readonly yes: boolean;
}

/** Audit partitions are dropped only when `--table` names them. */
const TABLES = [...PARTITIONED_TABLES, 'audit_entries'] as const;

export async function dropOldPartitions(options: DropOptions): Promise<void> {
  const beforeMs = parseDay(options.before);
  const tables = options.table === undefined ? PARTITIONED_TABLES : [...new Set(options.table.flatMap(parseTable))];
  await withCommandStores(async (stores) => {
    const old = await listOldPartitions(stores, tables, beforeMs);
    const bytes = old.reduce((sum, partition) => sum + partition.bytes, 0);
    const names = old.map(({ name }) => name);
    if (old.length > 0 && !options.yes) {
      await confirmOrThrow(`drop ${names.join(', ')} (${formatBytes(bytes)})?`, 'nothing is dropped');
    }
    using progress = openProgressBar('partitions', old.length);
    for (const partition of old) {
      unwrapOutcome(await dropPartition(stores, localOperator(), partition));
      await progress.advance();
    }
    progress[Symbol.dispose]();
    const what =
      old.length === 0 ? `no partition is entirely older than ${options.before}` : `dropped: ${names.join(', ')}`;
    printConfirmation(options, { before: options.before, dropped: names, bytes }, what);
  });
}

function parseDay(text: string): number {
  const ms = /^\d{4}-\d{2}-\d{2}$/.test(text) ? Date.parse(`${text}T00:00:00Z`) : NaN;
  if (Number.isNaN(ms)) throw new UsageFailure(`--before ${text} is not a date such as 2026-01-01`);
  if (ms > Date.now()) {
    throw new UsageFailure(`--before ${text} is in the future: this would drop all stored data`);
  }
  return ms;
}

/** `readings` includes the other tables in which a reading can be. */
function parseTable(text: string): ExpiredPartition['table'][] {
  const table = TABLES.find((known) => known === text);
  if (table === undefined) throw new UsageFailure(`--table is one of ${TABLES.join(', ')}`);
  return table === 'readings' ? [table, 'chunks', 'packed_readings'] : [table];
}
