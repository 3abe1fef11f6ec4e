import type { Delivery } from '../../contracts/api/notifications.ts';

type Progress = Pick<Delivery, 'state'> & { readonly attempts: readonly unknown[] };

/** How the deliveries that are due have fared. One that waits for a retry has failed so far. */
export function progressOf(due: readonly Progress[]): 'arrived' | 'failed' | 'sending' {
  const missing = due.filter(({ state }) => state !== 'delivered');
  if (missing.length === 0) return 'arrived';
  return missing.some(({ state, attempts }) => state === 'failed' || attempts.length > 0) ? 'failed' : 'sending';
}
