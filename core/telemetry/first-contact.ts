/** Presence is published with the detector's checkpoint and then cached, so it can trail the stored readings. */
const PRESENCE_LAG_MS = 30_000;

/**
 * For a device without a presence record: the time of its newest reading, if that is recent enough to show that the
 * device has just come online. All times are Unix milliseconds.
 */
export function inferFirstContactMs(readingTimesMs: readonly number[], nowMs: number): number | undefined {
  const newestMs = Math.max(...readingTimesMs);
  return Math.abs(nowMs - newestMs) <= PRESENCE_LAG_MS ? Math.min(nowMs, newestMs) : undefined;
}
