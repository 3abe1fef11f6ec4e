import { DAY_MS } from './units.ts';

/**
 * Converts a local date and time to Unix milliseconds. At a DST change, an ambiguous time resolves to its first
 * occurrence and a skipped time moves an hour later.
 * @param local such as `2026-03-02T11:00`
 */
export function localTimeToUnixMs(local: string, timeZone: string): number {
  const wantedMs = Date.parse(`${local}Z`);
  const wall = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  const wallMs = (ms: number): number => Date.parse(`${wall.format(ms).replace(' ', 'T')}Z`);
  // Candidates using the UTC offsets before and after any nearby DST change.
  const [before, after] = [wantedMs - DAY_MS, wantedMs + DAY_MS].map((ms) => wantedMs - (wallMs(ms) - ms)) as [
    number,
    number,
  ];
  return [before, after].find((ms) => wallMs(ms) === wantedMs) ?? before;
}
