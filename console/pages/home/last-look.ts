/** When the user last looked at Home. This module must not use the DOM. */
import { MINUTE_MS } from '../../../core/time/units.ts';
import { lastEveningMs } from '../../format/days.ts';

/** A shorter absence, such as a reload or a look at another page, does not end a visit. */
const ABSENCE_MS = 30 * MINUTE_MS;

export interface LastLook {
  /** The end of the visit before the latest one, or when the user dismissed the summary. */
  readonly sinceMs: number;
  /** When the user last opened or touched the page. */
  readonly seenMs: number;
}

/** The time from which Home sums up. Without an earlier visit, that is last evening. */
export function unseenSinceMs(look: LastLook | undefined, nowMs: number): number {
  if (look === undefined) return lastEveningMs(nowMs);
  return nowMs - look.seenMs > ABSENCE_MS ? look.seenMs : look.sinceMs;
}

export const lookAgain = (look: LastLook | undefined, nowMs: number): LastLook => ({
  sinceMs: unseenSinceMs(look, nowMs),
  seenMs: nowMs,
});
