import { voidParams } from '../../../contracts/api/endpoints/voids.ts';
import { newVoidSchema, type ReadingVoid, type VoidCheck } from '../../../contracts/api/voids.ts';
import { loadDisplayUnits } from '../../../control/fleet/metrics/value-units.ts';
import { addVoid, undoVoid } from '../../../control/fleet/voids/change-voids.ts';
import { checkVoid } from '../../../control/fleet/voids/check-void.ts';
import { listDeviceVoids } from '../../../control/fleet/voids/list-voids.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { parseTimeOption } from '../../options/time-option.ts';
import { printConfirmation, printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { readingCells } from '../../output/show-reading.ts';

export interface VoidOptions extends OutputOptions {
  readonly from?: string;
  readonly to?: string;
  readonly reason: string;
  readonly dryRun?: boolean;
}

const FIELD_NAMES = { id: 'the device', metric: 'the metric', void: 'the second argument' };

const shortTime = (time: string): string => time.replace('.000Z', 'Z');

const describeTime = ({ from, to }: Pick<ReadingVoid, 'from' | 'to'>): string =>
  from === null ? `before ${shortTime(to)}` : `from ${shortTime(from)} to ${shortTime(to)}`;

/** Without `from` and `to`, deletes the metric. */
export async function deleteReadings(device: string, metric: string, options: VoidOptions): Promise<void> {
  const nowMs = Date.now();
  const [from, to] = (['from', 'to'] as const).map((name) => {
    const timeUs = parseTimeOption(`--${name}`, options[name], nowMs);
    return timeUs === undefined ? undefined : new Date(timeUs / 1000).toISOString();
  });
  const input = unwrapOutcome(parseInput(newVoidSchema, { metric, from, to, reason: options.reason }), FIELD_NAMES);
  const findUnit = await withCommandStores(({ database }) => loadDisplayUnits(database, [device]));
  const describe = (check: VoidCheck): string =>
    `${describeHidden(check, findUnit(device, metric))} of ${device} ${metric} ${describeTime(check)}`;
  if (options.dryRun === true) {
    const check = unwrapOutcome(
      await withDatabaseAndOptionalRedis((stores) => checkVoid(stores, localOperator(), device, input)),
    );
    printResult(options, check, [`would delete ${describe(check)}`]);
    printWhatStays(check);
    return;
  }
  const added = unwrapOutcome(
    await withDatabaseAndOptionalRedis((stores) => addVoid(stores, localOperator(), device, input)),
  );
  printConfirmation(options, added, `deleted ${describe(added)}`);
  printWhatStays(added);
  printNotice(`to undo it: telltale voids undo ${device} ${added.id}`);
}

function describeHidden({ readings, min, max, unit }: VoidCheck, displayUnit: string | undefined): string {
  const count = `${readings} ${readings === 1 ? 'reading' : 'readings'}`;
  if (min === null) return count;
  const [low, shownUnit] = readingCells(min, unit, displayUnit);
  const [high] = readingCells(max, unit, displayUnit);
  const values = low === high ? low : `${low} to ${high}`;
  return unit === null ? `${count} (value ${values})` : `${count} (${values} ${shownUnit})`;
}

function printWhatStays({ alerts, warnings }: VoidCheck): void {
  printNotice(
    `the device's alerts stay (${alerts} in that time), and so do the readings in exports; reports list the void`,
  );
  printWarnings(warnings);
}

export async function printVoids(device: string, options: OutputOptions): Promise<void> {
  const { items } = unwrapOutcome(
    await withCommandStores((stores) => listDeviceVoids(stores, localOperator(), device)),
  );
  const rows = items.map(({ id, metric, from, to, by, reason }) => [
    String(id),
    metric,
    from === null ? 'the beginning' : shortTime(from),
    shortTime(to),
    by,
    reason,
  ]);
  const table = formatTable(['void', 'metric', 'from', 'to', 'by', 'reason'], rows);
  printResult(options, { voids: items }, items.length === 0 ? [`${device} has no deleted readings`] : table);
}

export async function restoreReadings(device: string, id: string, options: OutputOptions): Promise<void> {
  const params = unwrapOutcome(parseInput(voidParams, { id: device, void: id }), FIELD_NAMES);
  const undone = unwrapOutcome(
    await withCommandStores((stores) => undoVoid(stores, localOperator(), device, Number(params.void))),
  );
  printConfirmation(options, undone, `undid void ${id} of ${device} ${undone.metric} ${describeTime(undone)}`);
  printWarnings(undone.warnings);
}
