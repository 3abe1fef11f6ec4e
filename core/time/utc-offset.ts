const QUARTER_MS = 900_000;

/**
 * Returns a function from Unix milliseconds to the zone's UTC offset in milliseconds. It is fast for ascending times:
 * offsets change only on quarter hours, so the last lookup is reused.
 */
export function createUtcOffsetLookup(timeZone: string): (unixMs: number) => number {
  const wall = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  let [cachedQuarterMs, offsetMs] = [NaN, 0];
  return (unixMs) => {
    const quarterMs = Math.floor(unixMs / QUARTER_MS) * QUARTER_MS;
    if (quarterMs !== cachedQuarterMs) {
      cachedQuarterMs = quarterMs;
      offsetMs = Date.parse(`${wall.format(quarterMs).replace(' ', 'T')}Z`) - quarterMs;
    }
    return offsetMs;
  };
}

/** Formats an offset as `UTC+05:30`. The prefix keeps spreadsheets from reading it as a formula or a time. */
export function formatUtcOffset(offsetMs: number): string {
  return `UTC${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}
