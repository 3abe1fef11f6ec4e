import { DAY_MS } from '../../../../core/time/units.ts';
import { createUtcOffsetLookup } from '../../../../core/time/utc-offset.ts';
import { createZonedCalendar } from '../../../../core/time/zoned-calendar.ts';

/**
 * Returns the Unix milliseconds at which a zone's clocks show a time, in ascending order: two in the hour that repeats
 * when summer time ends, and none in the hour that is skipped when it begins.
 */
export type WallClock = (wallMs: number) => readonly number[];

const HOUR_MS = 3_600_000;
const MAX_OFFSET_MS = 14 * HOUR_MS;
const OFFSET = /^(?:UTC|GMT)?\s?(?<sign>[+-])(?<hours>\d\d?):?(?<minutes>[0-5]\d)?$/i;
/** Also matches `GMT 05:00`, which has lost its sign and is then no known zone. */
const OFFSET_IN_HEADING = /(?:UTC|GMT)(?:[\W_]{0,2}\d\d?(?:[:_ ]?\d\d)?)?/i;

/** Hours ahead of UTC. Abbreviations with several common meanings, such as CST, BST and IST, are left out. */
const ABBREVIATIONS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    Z: 0,
    UTC: 0,
    GMT: 0,
    WET: 0,
    WEST: 1,
    CET: 1,
    CEST: 2,
    EET: 2,
    EEST: 3,
    EST: -5,
    EDT: -4,
    CDT: -5,
    MST: -7,
    MDT: -6,
    PST: -8,
    PDT: -7,
    AKST: -9,
    AKDT: -8,
    HST: -10,
    JST: 9,
    AEST: 10,
    AEDT: 11,
    NZST: 12,
    NZDT: 13,
  }),
);

export const zoneInHeading = (heading: string): string | undefined => OFFSET_IN_HEADING.exec(heading)?.[0];

/** Takes an offset, an abbreviation or a name such as Europe/Madrid. Returns undefined for anything else. */
export function parseWallClock(zone: string): WallClock | undefined {
  const offsetMs = fixedOffsetMsOf(zone);
  if (offsetMs !== undefined) return Math.abs(offsetMs) <= MAX_OFFSET_MS ? (wallMs) => [wallMs - offsetMs] : undefined;
  return zone.includes('/') && createZonedCalendar(zone) ? createRegionClock(zone) : undefined;
}

function fixedOffsetMsOf(zone: string): number | undefined {
  const abbreviatedHours = ABBREVIATIONS.get(zone.toUpperCase());
  if (abbreviatedHours !== undefined) return abbreviatedHours * HOUR_MS;
  const { sign, hours, minutes = '0' } = OFFSET.exec(zone)?.groups ?? {};
  if (hours === undefined) return undefined;
  return (Number(hours) * 60 + Number(minutes)) * (sign === '-' ? -60_000 : 60_000);
}

export function createRegionClock(zone: string): WallClock {
  // Each lookup caches its last answer, so rows of the same day cost none.
  const offsetBefore = createUtcOffsetLookup(zone);
  const offsetAfter = createUtcOffsetLookup(zone);
  const offsetAt = createUtcOffsetLookup(zone);
  return (wallMs) => {
    const dayMs = wallMs - (wallMs % DAY_MS);
    const withOldOffset = wallMs - offsetBefore(dayMs - DAY_MS);
    const withNewOffset = wallMs - offsetAfter(dayMs + 2 * DAY_MS);
    if (withOldOffset === withNewOffset) return [withOldOffset];
    return [withOldOffset, withNewOffset].filter((ms) => ms + offsetAt(ms) === wallMs).sort((a, b) => a - b);
  };
}
