import type { Delivery } from '../../contracts/api/notifications.ts';

/**
 * The time by which half of the recipients had received their first warning, in Unix milliseconds. Undefined until
 * then, and for a single recipient.
 */
export function medianFirstDeliveryAt(deliveries: readonly Delivery[]): number | undefined {
  const firstMs = new Map<string, number>();
  for (const { recipient_key: key, alert, state, done_at: doneAt } of deliveries) {
    if (alert?.kind === 'cleared' || alert?.kind === 'cancelled') continue;
    const arrivedMs = state === 'delivered' && doneAt !== null ? Date.parse(doneAt) : Infinity;
    firstMs.set(key, Math.min(arrivedMs, firstMs.get(key) ?? Infinity));
  }
  const arrived = [...firstMs.values()].filter(Number.isFinite).sort((a, b) => a - b);
  return firstMs.size < 2 ? undefined : arrived[Math.ceil(firstMs.size / 2) - 1];
}
