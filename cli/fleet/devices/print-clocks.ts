import { listClockOffsets } from '../../../control/fleet/devices/list-clocks.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withStores } from '../../stores/with-stores.ts';

const MAX_COUNT = 10_000;
const COLUMNS = ['offset_ms', 'lowest_ms', 'highest_ms', 'envelopes', 'updated_at', 'device'] as const;

/** Prints the devices with the largest clock offsets. See docs/devices.md for the columns. */
export async function printClocks(options: OutputOptions & { readonly count: string }): Promise<void> {
  const limit = Number(options.count);
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_COUNT) {
    throw new UsageFailure(`--count is from 1 to ${MAX_COUNT}`);
  }
  const clocks = await withStores((stores) => listClockOffsets(stores, localOperator(), limit));
  const rows = clocks.map((clock) => COLUMNS.map((column) => String(clock[column])));
  printResult(options, { clocks }, formatTable(COLUMNS, rows));
}
