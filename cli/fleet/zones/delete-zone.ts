import { deleteZone as remove } from '../../../control/fleet/zones/delete-zone.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyChange } from '../../stores/with-stores.ts';

export async function deleteZone(id: string, options: OutputOptions): Promise<void> {
  const { zone } = await applyChange((stores) => remove(stores, localOperator(), id));
  printConfirmation(options, { zone, deleted: true }, `the zone ${zone} is deleted`);
}
