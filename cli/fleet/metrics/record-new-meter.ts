import { newRestartSchema, restartQuerySchema } from '../../../contracts/api/consumption.ts';
import { addRestart, undoRestart } from '../../../control/fleet/meters/add-restart.ts';
import { parseInput } from '../../../control/outcome.ts';
import { formatUtcMinute } from '../../../core/health/texts/catalogue.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { readingCells } from '../../output/show-reading.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { resolveDuration } from '../readings/export-options.ts';

export async function recordNewMeter(
  device: string,
  metric: string,
  options: OutputOptions & { readonly at?: string },
): Promise<void> {
  const input = unwrapOutcome(parseInput(newRestartSchema, { at: options.at && resolveDuration(options.at) }));
  const result = await applyRegistryChange((stores) =>
    addRestart(stores, localOperator(), { id: device, metric }, input),
  );
  const [before, after] = [result.old_meter, result.new_meter].map(
    (reading) =>
      reading &&
      `${readingCells(reading.value, result.unit, result.display_unit).join(' ').trimEnd()} (${formatUtcMinute(reading.at)})`,
  );
  const effect = before
    ? `the step from ${before} to ${after ?? 'the next reading'} is not counted`
    : 'it has no earlier reading';
  printConfirmation(
    options,
    result,
    `${metric} of ${device} has a new meter: ${effect}. To undo that, repeat the command with --undo --at ${result.at}`,
  );
}

export async function undoNewMeter(
  device: string,
  metric: string,
  options: OutputOptions & { readonly at?: string },
): Promise<void> {
  const { at } = unwrapOutcome(parseInput(restartQuerySchema, { at: options.at }));
  await applyRegistryChange((stores) => undoRestart(stores, localOperator(), { id: device, metric }, at));
  printConfirmation(options, { device, metric, at }, `the step of ${metric} at ${at} counts again`);
}
