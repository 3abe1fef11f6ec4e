/**
 * Distinguishes a backlog from a device that is always late, as with batches or a wrong clock. A message's delay is
 * from its newest reading, by the device's clock, to its arrival, by the server's.
 */

export interface ReadingDelay {
  /** The delay of the last message that was no backlog. */
  readonly usualUs: number;
  /** Set if the last message was a backlog: the earlier message with which later ones are compared. */
  readonly backlog?: { readonly delayUs: number; readonly arrivedUs: number } | undefined;
}

/** A shorter delay is normal latency. Messages that arrive closer together than this may belong to one upload. */
const MIN_BACKLOG_US = 30e6;
/** A backlog catches up. A delay that changes by less than this share of the elapsed time is the device's own. */
const MAX_DRIFT = 0.25;

/** @param overdueUs the extra delay from which a live device would have a newer reading */
export function trackReadingDelay(
  before: ReadingDelay | undefined,
  { newestUs, arrivedUs }: { readonly newestUs: number; readonly arrivedUs: number },
  overdueUs: number,
): ReadingDelay {
  const delayUs = Math.max(0, arrivedUs - newestUs);
  const live = { usualUs: delayUs };
  if (before === undefined || delayUs - before.usualUs <= Math.max(MIN_BACKLOG_US, overdueUs)) return live;
  const { usualUs, backlog } = before;
  if (backlog !== undefined) {
    const elapsedUs = Math.abs(arrivedUs - backlog.arrivedUs);
    if (elapsedUs < MIN_BACKLOG_US) return before;
    if (Math.abs(delayUs - backlog.delayUs) <= MAX_DRIFT * elapsedUs) return live;
  }
  return { usualUs, backlog: { delayUs, arrivedUs } };
}
