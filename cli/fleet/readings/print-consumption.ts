import { consumptionQuerySchema, type Consumption } from '../../../contracts/api/consumption.ts';
import { getConsumption } from '../../../control/fleet/meters/get-consumption.ts';
import { parseInput } from '../../../control/outcome.ts';
import { createUtcOffsetLookup } from '../../../core/time/utc-offset.ts';
import { localOperator } from '../../operator.ts';
import { printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { readingCells } from '../../output/show-reading.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { resolveDuration } from './export-options.ts';

type ConsumptionOptions = OutputOptions & Partial<Record<'per' | 'from' | 'to' | 'timeZone', string>>;

const FIELD_NAMES = { metric: 'the metric', time_zone: '--time-zone' };
const LABEL_LENGTHS = { hour: '2026-11-22 10:00'.length, day: '2026-11-22'.length, month: '2026-11'.length };

export async function printConsumption(device: string, metric: string, options: ConsumptionOptions): Promise<void> {
  const { per, from, to, timeZone } = options;
  const given = { per, from: from && resolveDuration(from), to: to && resolveDuration(to), time_zone: timeZone };
  const query = unwrapOutcome(parseInput(consumptionQuerySchema, given), FIELD_NAMES);
  const outcome = await withCommandStores((stores) =>
    getConsumption(stores, localOperator(), { id: device, metric }, query),
  );
  const found = unwrapOutcome(outcome, FIELD_NAMES);
  printResult(options, found, toTable(found));
  if (found.counter !== true)
    printWarnings([
      `${metric} is not marked as a counter, and every rise counts here. Fix: if it is one, run "telltale metrics set ${device} ${metric} --counter"`,
    ]);
}

function toTable({ per, time_zone: timeZone, unit, display_unit: displayUnit, items, ...whole }: Consumption) {
  const offsetAt = createUtcOffsetLookup(timeZone);
  const labelOf = (atMs: number): string =>
    new Date(atMs + offsetAt(atMs)).toISOString().replace('T', ' ').slice(0, LABEL_LENGTHS[per]);
  const cellsOf = ({ consumption, estimated }: Pick<Consumption, 'consumption' | 'estimated'>): readonly string[] =>
    consumption === null
      ? ['', '', 'no readings']
      : [...readingCells(consumption, unit, displayUnit), estimated ? 'estimated' : ''];
  const rows = items.map((item) => [labelOf(Date.parse(item.from)), ...cellsOf(item)]);
  return formatTable([`${per} (${timeZone})`, 'consumption', 'unit', ''], [...rows, ['total', ...cellsOf(whole)]]);
}
