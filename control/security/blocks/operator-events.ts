import { randomUUID } from 'node:crypto';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';

/** What operators do about blocks is told among the security events too, where they are looked for. */
export function operatorEvent(
  kind: 'operator-blocked' | 'operator-unblocked',
  address: string,
  device: string | null = null,
  detail: Readonly<Record<string, number>> = {},
): SecurityEvent {
  return { id: randomUUID(), at_ms: Date.now(), kind, device, address, code: null, actor: 'operator', detail };
}
