import { randomUUID } from 'node:crypto';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';

/** Builds the security event for an operator's block or unblock, so that it appears next to the automatic ones. */
export function operatorBlockEvent(
  kind: 'operator-blocked' | 'operator-unblocked',
  address: string,
  device: string | null = null,
  detail: Readonly<Record<string, number>> = {},
): SecurityEvent {
  return { id: randomUUID(), at_ms: Date.now(), kind, device, address, code: null, actor: 'operator', detail };
}
