/** Tests set these to a factor, because they share a few cores with their servers. Child processes inherit them. */
export const DEADLINE_FACTOR_VARIABLES = {
  reply: 'TELLTALE_TEST_DEADLINE_FACTOR',
  /** Apart, because a test without a worker waits for a projection until the deadline. */
  projection: 'TELLTALE_TEST_PROJECTION_FACTOR',
};

/**
 * Use this for each short wait on Telltale's own stores and services whose expiry changes a result. Without the
 * factor, a test would fail whenever its machine is busy.
 */
export function stretchable(deadlineMs: number, awaited: keyof typeof DEADLINE_FACTOR_VARIABLES = 'reply'): number {
  return deadlineMs * Number(process.env[DEADLINE_FACTOR_VARIABLES[awaited]] ?? 1);
}
