import { deliveriesQuerySchema, type Delivery } from '../../contracts/api/notifications.ts';
import { listDeliveries as list, resendDelivery as repeat } from '../../control/notifications/deliveries/deliveries.ts';
import { parseInput } from '../../control/outcome.ts';
import { localOperator } from '../operator.ts';
import { formatTable } from '../output/table.ts';
import { printConfirmation, printResult, type OutputOptions } from '../output/print.ts';
import { withCommandStores } from '../stores/with-stores.ts';
import { unwrapOutcome } from '../unwrap-outcome.ts';

export interface ListDeliveriesOptions extends OutputOptions {
  readonly state?: string;
  readonly channel?: string;
  readonly alert?: string;
  readonly limit: string;
}

export async function listDeliveries({ json = false, ...filters }: ListDeliveriesOptions): Promise<void> {
  const query = unwrapOutcome(parseInput(deliveriesQuerySchema, filters));
  await withCommandStores(async (stores) => {
    const { items } = unwrapOutcome(await list(stores, localOperator(), query));
    const rows = items.map((delivery) => {
      const { id, alert, recipient, channel, state, reason } = delivery;
      return [
        ...[id, typeOf(delivery), channel.id, state, timeOf(delivery)],
        ...[recipient?.handle ?? '', alert?.headline ?? '', reason ?? ''],
      ];
    });
    const headers = ['delivery', 'type', 'channel', 'state', 'time', 'recipient', 'alert', 'reason'];
    printResult({ json }, { deliveries: items }, items.length === 0 ? ['no deliveries'] : formatTable(headers, rows));
  });
}

const TRANSITION_LABELS = { raised: 'start', updated: 'update', cleared: 'all-clear', cancelled: 'cancellation' };

function typeOf({ purpose, alert }: Delivery): string {
  if (alert === null || (purpose !== 'alert' && purpose !== 'summary')) return purpose;
  const label = TRANSITION_LABELS[alert.kind];
  return purpose === 'summary' ? `${label} (summary)` : label;
}

/** Returns when the next attempt is due, or else when the delivery reached its final state. */
function timeOf({ due_at: dueAt, done_at: doneAt }: Delivery): string {
  const time = (dueAt ?? doneAt ?? '').replace(/\.\d+Z$/, 'Z');
  return dueAt === null ? time : `due ${time}`;
}

export async function runResendDelivery(id: string, options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    unwrapOutcome(await repeat(stores, localOperator(), id));
    printConfirmation(options, { delivery: id }, 'the delivery is queued again');
  });
}
