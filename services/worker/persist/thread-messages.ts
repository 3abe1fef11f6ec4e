import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';

/** A request to the storage thread. All except `stop` and `close` get a reply. */
export type StorageThreadRequest =
  | { readonly kind: 'pass'; readonly id: number; readonly lane: number; readonly shards: ReadonlyMap<number, number> }
  | { readonly kind: 'flush-clocks'; readonly id: number }
  /** Aborts a running pass before its next batch, at shutdown. */
  | { readonly kind: 'stop'; readonly id: number }
  | { readonly kind: 'close' };

/** A metrics update from the storage thread. */
export type StorageMetricsUpdate =
  | { readonly kind: 'stored' | 'known' | 'rows' | 'seconds'; readonly value: number }
  | { readonly kind: 'dead-letters'; readonly reason: DeadLetterReason; readonly value: number }
  | { readonly kind: 'connection'; readonly name: string; readonly status: string; readonly event?: 'close' | 'end' }
  | ({ readonly kind: 'pool' } & PoolUsage);

export interface StorageThreadReply {
  readonly kind: 'done';
  readonly id: number;
  /** Whether a pass found a backlog. */
  readonly isBacklog?: boolean;
  /** Set if the request failed. */
  readonly error?: unknown;
}

export interface PoolUsage {
  readonly idleCount: number;
  readonly totalCount: number;
  readonly waitingCount: number;
}
