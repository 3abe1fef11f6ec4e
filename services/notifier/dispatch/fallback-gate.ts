import { CHANNEL_FALLBACK_DELAY_MS } from '../../../core/notifications/delivery-plan.ts';
import type { Delivery } from '../../../core/notifications/delivery.ts';
import type { QueuedAlertMessage } from './reconciler.ts';

const chainOf = ({ id, insteadOf }: Delivery): string => insteadOf ?? id;

/**
 * For one dispatcher step: holds a retry while another channel is trying the same notification, so that channels that
 * recover together do not both deliver it. A first attempt never waits.
 */
export function createFallbackGate(nowMs: number): (message: QueuedAlertMessage) => boolean {
  const started = new Set<string>();
  return ({ partition, isRetry, send: { delivery } }) => {
    if (delivery.insteadOf === null && delivery.fallbacks.length === 0) return true;
    const chain = chainOf(delivery);
    const isTrying = (other: Delivery): boolean =>
      chainOf(other) === chain && nowMs - (other.inFlightSinceMs ?? -Infinity) < CHANNEL_FALLBACK_DELAY_MS;
    if (isRetry && (started.has(chain) || [...partition.deliveries.values()].some(isTrying))) return false;
    started.add(chain);
    return true;
  };
}
