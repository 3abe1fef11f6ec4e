import type { Delivery } from '../../../core/notifications/delivery.ts';

/** The changes of one coordinator step, buffered in Redis for PostgreSQL. Times are Unix milliseconds. */
export interface DeliveryHistoryBatch {
  readonly atMs: number;
  readonly deliveries: readonly Delivery[];
  readonly attempts: readonly {
    readonly delivery: string;
    readonly attempt: number;
    readonly channel: string;
    readonly atMs: number;
    readonly tookMs: number;
    readonly failure: string | null;
  }[];
  readonly channels: readonly {
    readonly id: string;
    readonly version: number;
    readonly failure: { readonly reason: string; readonly sinceMs: number; readonly isGone: boolean } | null;
  }[];
  /** Newly raised actual alerts, which end any drill in progress. */
  readonly realAlerts: readonly { readonly id: string; readonly atMs: number }[];
}

/** The fields of a delivery that have no column. They are stored in `deliveries.about`, to rebuild the log from. */
export type DeliveryDetails = Pick<
  Delivery,
  | 'step'
  | 'status'
  | 'reason'
  | 'intensity'
  | 'placeIntensities'
  | 'sentVersion'
  | 'arrived'
  | 'isCovered'
  | 'cause'
  | 'coveredBy'
  | 'addresses'
>;
