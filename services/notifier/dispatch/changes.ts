import type { Delivery } from '../../../core/notifications/delivery.ts';
import type { DeliveryHistoryBatch } from '../history/history-entry.ts';

/** What the coordinator has changed in memory since its last commit. */
export class UncommittedChanges {
  /** Pending writes to the Redis log hash; undefined deletes a field. */
  fields = new Map<string, unknown>();
  /** Pending writes to the delivery history in PostgreSQL. */
  deliveries = new Map<string, Delivery>();
  attempts: DeliveryHistoryBatch['attempts'][number][] = [];
  channels: DeliveryHistoryBatch['channels'][number][] = [];
  realAlerts: DeliveryHistoryBatch['realAlerts'][number][] = [];

  take(nowMs: number): {
    readonly fields: ReadonlyMap<string, unknown>;
    readonly history: DeliveryHistoryBatch | undefined;
  } {
    const { fields, deliveries, attempts, channels, realAlerts } = this;
    Object.assign(this, new UncommittedChanges());
    const isEmpty = deliveries.size + attempts.length + channels.length + realAlerts.length === 0;
    const history = { atMs: nowMs, deliveries: [...deliveries.values()], attempts, channels, realAlerts };
    return { fields, history: isEmpty ? undefined : history };
  }
}
