import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';

/** What the thread that stores readings is asked for. Each request but `stop` and `close` has a reply. */
export type StoringRequest =
  | { readonly kind: 'pass'; readonly id: number; readonly lane: number; readonly shards: ReadonlyMap<number, number> }
  | { readonly kind: 'flush-clocks'; readonly id: number }
  /** A pass is to leave what it has not begun. */
  | { readonly kind: 'stop'; readonly id: number }
  | { readonly kind: 'close' };

/** What it says of itself, for the metrics of the process. */
export type StoringNews =
  | { readonly kind: 'stored' | 'known' | 'rows' | 'seconds'; readonly value: number }
  | { readonly kind: 'dead-letters'; readonly reason: DeadLetterReason; readonly value: number }
  | { readonly kind: 'connection'; readonly name: string; readonly status: string; readonly event?: 'close' | 'end' }
  | ({ readonly kind: 'pool' } & PoolUse);

export interface StoringReply {
  readonly kind: 'done';
  readonly id: number;
  /** Why it failed. */
  readonly error?: unknown;
}

export interface PoolUse {
  readonly idleCount: number;
  readonly totalCount: number;
  readonly waitingCount: number;
}
