import { listReadings, type StoredReading } from '../../../control/fleet/readings/list-readings.ts';
import { loadDisplayUnits } from '../../../control/fleet/metrics/value-units.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseTimeOption, parseTimestampUs } from '../../options/time-option.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { formatTable } from '../../output/table.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { parseLimit } from '../../options/parse-limit.ts';
import { readingCells } from '../../output/show-reading.ts';

const MAX_LIMIT = 100_000;
const HEADERS = ['time', 'metric', 'value', 'unit', 'received_at', 'late'];

interface ReadingOptions extends OutputOptions {
  readonly metric?: readonly string[];
  readonly from?: string;
  readonly to?: string;
  readonly limit: string;
  readonly csv?: boolean;
}

export async function printReadings(device: string, options: ReadingOptions): Promise<void> {
  const limit = parseLimit('--limit', options.limit, MAX_LIMIT);
  if (options.csv === true && options.json === true) throw new UsageFailure('--csv and --json cannot be used together');
  const nowMs = Date.now();
  const [fromUs, toUs] = [parseTimeOption('--from', options.from, nowMs), parseTimeOption('--to', options.to, nowMs)];
  if (fromUs !== undefined && toUs !== undefined && fromUs >= toUs)
    throw new UsageFailure('--to must be later than --from');
  const query = { device, metrics: options.metric, fromUs, toUs, limit };
  const [listed, findUnit] = await withCommandStores((stores) =>
    Promise.all([listReadings(stores, localOperator(), query), loadDisplayUnits(stores.database, [device])]),
  );
  if (!listed.ok && listed.error.code === 'not-found') {
    throw new CommandFailure(`${listed.error.detail}: see "telltale devices list"`, { code: 'not-found' });
  }
  const readings = unwrapOutcome(listed);
  const lines = options.csv === true ? csv(readings) : table(readings, (metric) => findUnit(device, metric));
  printResult(options, { device, readings }, lines);
  const [oldest] = readings;
  if (readings.length < limit || oldest === undefined) return;
  // Other metrics may have readings at the oldest time too, so the next page includes that time.
  const nextTo = formatTimestamptz(parseTimestampUs(oldest.time) + 1);
  printNotice(
    `showing the newest ${limit}; for older readings, raise --limit or set --to ${nextTo}, which repeats the oldest time`,
  );
}

/** As in exports, the column `void` exists only if a reading is deleted. */
function csv(readings: readonly StoredReading[]) {
  if (!readings.some((reading) => reading.void)) return formatCsv(HEADERS, readings.map(cells));
  const rows = readings.map((reading) => [...cells(reading), reading.void ?? null]);
  return formatCsv([...HEADERS, 'void'], rows);
}

function cells({ time, metric, value, sum, unit, received_at: receivedAt, late }: StoredReading) {
  return [time, metric, value ?? sum, unit, receivedAt, late] as const;
}

function table(
  readings: readonly StoredReading[],
  findUnit: (metric: string) => string | undefined,
): readonly string[] {
  if (readings.length === 0) return ['no matching readings'];
  const rows = readings.map((reading) => [
    reading.time.replace(/0{1,6}Z$/, 'Z').replace('.Z', 'Z'),
    reading.metric,
    // A sum is in another unit than the values.
    ...readingCells(
      reading.value ?? reading.sum,
      reading.unit,
      reading.value === null ? undefined : findUnit(reading.metric),
    ),
    [reading.late && 'late', reading.void && 'deleted'].filter(Boolean).join(', '),
  ]);
  return formatTable(['time', 'metric', 'value', 'unit', ''], rows);
}
