import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';

interface Total {
  inc(value: number): void;
}

interface Distribution {
  observe(value: number): void;
}

/** The metrics that storage updates: either the process's own, or proxies that post from the storage thread. */
export interface PersistMetrics {
  readonly readingsStored: Total;
  readonly readingsKnown: Total;
  readonly persistRows: Distribution;
  readonly persistSeconds: Distribution;
  readonly deadLetters: { inc(labels: { readonly reason: DeadLetterReason }, value: number): void };
}
