import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';

interface Total {
  inc(value: number): void;
}

interface Distribution {
  observe(value: number): void;
}

/** What storing readings counts: metrics of the process, or what tells them across a thread. */
export interface PersistMetrics {
  readonly readingsStored: Total;
  readonly readingsKnown: Total;
  readonly persistRows: Distribution;
  readonly persistSeconds: Distribution;
  readonly deadLetters: { inc(labels: { readonly reason: DeadLetterReason }, value: number): void };
}
