import type { Pack } from '../pack.ts';
import type { DeliveryResult } from '../transport/transport.ts';

export type AcknowledgementKind = 'accepted' | 'already-delivered';

export interface OutboxObserver {
  /** Called before a pack's first send only. */
  sending(pack: Pack): void;
  attempted(delivery: DeliveryResult): void;
  retried(reason: string): void;
  /** `latencyMs` is measured from the time the pack was queued. */
  acknowledged(pack: Pack, nonce: number, as: AcknowledgementKind, latencyMs: number): void;
  rejected(pack: Pack, code: string): void;
  /** The pack was dropped unsent because the outbox was full. */
  overflowed(pack: Pack): void;
}
