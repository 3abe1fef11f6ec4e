import { deliveriesQuerySchema, type Delivery } from '../../contracts/api/notifications.ts';
import { listDeliveries as list } from '../../control/notifications/deliveries/list-deliveries.ts';
import { resendDelivery as repeat } from '../../control/notifications/deliveries/repeat-delivery.ts';
import { parseInput } from '../../control/outcome.ts';
import { localOperator } from '../operator.ts';
import { formatTable } from '../output/table.ts';
import { tellDone, tellResult, type OutputOptions } from '../output/tell.ts';
import { withStores } from '../stores/with-stores.ts';
import { takeOutcome } from '../take-outcome.ts';

export interface DeliveryOptions extends OutputOptions {
  readonly state?: string;
  readonly channel?: string;
  readonly alert?: string;
  readonly limit: string;
}

export async function listDeliveries({ json = false, ...choice }: DeliveryOptions): Promise<void> {
  const query = takeOutcome(parseInput(deliveriesQuerySchema, choice));
  await withStores(async (stores) => {
    const { items } = takeOutcome(await list(stores, localOperator(), query));
    const rows = items.map((delivery) => {
      const { id, alert, recipient, channel, state, reason } = delivery;
      return [
        ...[id, typeOf(delivery), channel.id, state, timeOf(delivery)],
        ...[recipient?.handle ?? '', alert?.headline ?? '', reason ?? ''],
      ];
    });
    const heads = ['delivery', 'type', 'channel', 'state', 'time', 'recipient', 'alert', 'reason'];
    tellResult({ json }, { deliveries: items }, items.length === 0 ? ['no messages'] : formatTable(heads, rows));
  });
}

const TRANSITION_LABELS = { raised: 'start', updated: 'update', cleared: 'all-clear', cancelled: 'cancellation' };

function typeOf({ purpose, alert }: Delivery): string {
  if (alert === null || (purpose !== 'alert' && purpose !== 'summary')) return purpose;
  const label = TRANSITION_LABELS[alert.kind];
  return purpose === 'summary' ? `${label} (summary)` : label;
}

/** When it reached its final state, or when its next attempt is due. */
function timeOf({ due_at: dueAt, done_at: doneAt }: Delivery): string {
  const time = (dueAt ?? doneAt ?? '').replace(/\.\d+Z$/, 'Z');
  return dueAt === null ? time : `due ${time}`;
}

export async function repeatDelivery(id: string, options: OutputOptions): Promise<void> {
  await withStores(async (stores) => {
    takeOutcome(await repeat(stores, localOperator(), id));
    tellDone(options, { delivery: id }, 'it is sent once more');
  });
}
