import { listClockOffsets } from '../../../control/fleet/devices/device-clock.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { parseLimit } from '../../options/parse-limit.ts';

const MAX_COUNT = 10_000;
const COLUMNS = ['offset_ms', 'lowest_ms', 'highest_ms', 'envelopes', 'updated_at', 'device'] as const;

/** Prints the devices with the largest clock offsets. See docs/devices.md for the columns. */
export async function printClockOffsets(options: OutputOptions & { readonly count: string }): Promise<void> {
  const limit = parseLimit('--count', options.count, MAX_COUNT);
  const clocks = await withCommandStores((stores) => listClockOffsets(stores, localOperator(), limit));
  const rows = clocks.map((clock) => COLUMNS.map((column) => String(clock[column])));
  printResult(options, { clocks }, formatTable(COLUMNS, rows));
}
