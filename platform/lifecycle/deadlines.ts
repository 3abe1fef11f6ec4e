/** Tests set this to a factor, because they share a few cores with their servers. Child processes inherit it. */
export const DEADLINE_FACTOR_VARIABLE = 'TELLTALE_TEST_DEADLINE_FACTOR';

/**
 * Use this for each short wait on Telltale's own stores and services whose expiry changes a result. Without the
 * factor, a test would fail whenever its machine is busy.
 */
export function stretchable(deadlineMs: number): number {
  return deadlineMs * Number(process.env[DEADLINE_FACTOR_VARIABLE] ?? 1);
}
