import { newRestartSchema } from '../../../contracts/api/consumption.ts';
import { addRestart } from '../../../control/fleet/meters/add-restart.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { readingCells } from '../../output/show-reading.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { resolveDuration } from '../readings/export-options.ts';

export async function recordNewMeter(
  device: string,
  metric: string,
  options: OutputOptions & { readonly at?: string },
): Promise<void> {
  const input = unwrapOutcome(parseInput(newRestartSchema, { at: options.at && resolveDuration(options.at) }));
  const outcome = await withCommandStores((stores) =>
    addRestart(stores, localOperator(), { id: device, metric }, input),
  );
  const { result } = unwrapOutcome(outcome, { metric: 'the metric' });
  const [before, after] = [result.old_meter, result.new_meter].map(
    (reading) =>
      reading &&
      `${readingCells(reading.value, result.unit, result.display_unit).join(' ').trimEnd()} at ${reading.at}`,
  );
  const effect = before
    ? `the step from ${before} to ${after ?? 'the next reading'} is no consumption`
    : 'it has no earlier reading';
  printConfirmation(options, result, `${metric} of ${device} has a new meter: ${effect}`);
}
