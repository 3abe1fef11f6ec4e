import { MINUTE_MS } from './units.ts';

const DAY_MIN = 24 * 60;
/** Search limit; exceeds any clock change or difference between time zones. */
const MAX_SEARCH_MIN = 2 * DAY_MIN;

/**
 * Returns the next occurrence of a local time of day, in Unix milliseconds. A time skipped by DST resolves to the first
 * minute after the gap.
 * @param time such as `08:00`
 */
export function nextLocalTimeOccurrenceMs(afterMs: number, time: string, timeZone: string): number {
  const wanted = Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
  const clock = new Intl.DateTimeFormat('en-US', { timeZone, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  const minuteAt = (ms: number): number => {
    const parts = new Map(clock.formatToParts(ms).map(({ type, value }) => [type, Number(value)]));
    return (parts.get('hour') ?? 0) * 60 + (parts.get('minute') ?? 0);
  };
  const startMs = Math.floor(afterMs / MINUTE_MS) * MINUTE_MS;
  const guess = (wanted - minuteAt(startMs) + DAY_MIN) % DAY_MIN || DAY_MIN;
  // A DST change in between can shift the result by up to a few hours.
  for (let minutes = Math.max(1, guess - 180); minutes < MAX_SEARCH_MIN; minutes += 1) {
    const [before, at] = [minuteAt(startMs + (minutes - 1) * MINUTE_MS), minuteAt(startMs + minutes * MINUTE_MS)];
    const passed = (at - before + DAY_MIN) % DAY_MIN;
    const isForward = passed > 0 && passed < DAY_MIN / 2;
    if (isForward && (wanted - before + DAY_MIN) % DAY_MIN <= passed && wanted !== before)
      return startMs + minutes * MINUTE_MS;
  }
  return startMs + guess * MINUTE_MS;
}
