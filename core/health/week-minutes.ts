/** Weekly schedules as bit sets, in which bit 0 is the minute from Monday 00:00 UTC. */
import { DAY_MIN, DAYS, minuteOf, WEEK_MIN, type WeeklySchedule } from '../detection/rules/active-hours.ts';
import { DAY_MS, MINUTE_MS } from '../time/units.ts';
import { createUtcOffsetLookup } from '../time/utc-offset.ts';
import { memoise } from './memoise.ts';

const ones = (count: number): bigint => (1n << BigInt(count)) - 1n;
export const WHOLE_WEEK = ones(WEEK_MIN);
/** 1 January 1970 was a Thursday. */
const FIRST_MONDAY_MS = 4 * DAY_MS;
const lookups = new Map<string, (ms: number) => number>();
const offsetMin = (zone: string, nowMs: number): number =>
  memoise(lookups, zone, () => createUtcOffsetLookup(zone))(nowMs) / 60_000;

function rotate(minutes: bigint, by: number): bigint {
  const shifted = minutes << BigInt((by + WEEK_MIN) % WEEK_MIN);
  return (shifted | (shifted >> BigInt(WEEK_MIN))) & WHOLE_WEEK;
}

export function openMinutes(schedule: WeeklySchedule | undefined, nowMs: number): bigint {
  if (schedule === undefined) return WHOLE_WEEK;
  let open = 0n;
  for (const { days, from, to } of schedule.windows) {
    const window = ones((minuteOf(to) - minuteOf(from) + DAY_MIN) % DAY_MIN || DAY_MIN);
    for (const day of days) open |= rotate(window, DAYS.indexOf(day) * DAY_MIN + minuteOf(from));
  }
  return rotate(open, -offsetMin(schedule.time_zone, nowMs));
}

/** Unix milliseconds. The end is exclusive. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The parts of a period of whole minutes that are in the set. */
export function spansOf(minutes: bigint, { fromMs, toMs }: Span): readonly Span[] {
  const first = ((fromMs - FIRST_MONDAY_MS) / MINUTE_MS) % WEEK_MIN;
  const week = rotate(minutes, -first).toString(2).padStart(WEEK_MIN, '0').split('').reverse().join('');
  const period = ''.padEnd((toMs - fromMs) / MINUTE_MS, week);
  return [...period.matchAll(/1+/g)].map(({ 0: run, index }) => ({
    fromMs: fromMs + index * MINUTE_MS,
    toMs: fromMs + (index + run.length) * MINUTE_MS,
  }));
}

const clock = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');

/** Omits the days of a daily range. */
export function formatMinutes(minutes: bigint, zone: string, nowMs: number): string {
  const local = rotate(minutes, offsetMin(zone, nowMs));
  const ranges = new Map<string, string[]>();
  for (const [at, day] of DAYS.entries()) {
    const digits = ((local >> BigInt(at * DAY_MIN)) & ones(DAY_MIN)).toString(2);
    for (const { 0: run, index } of [...digits.matchAll(/1+/g)].reverse())
      memoise(ranges, `${clock(digits.length - index - run.length)}–${clock(digits.length - index)}`, () => []).push(
        day,
      );
  }
  return `${[...ranges].map(([times, days]) => (days.length < 7 ? `${times} ${days.join(', ')}` : times)).join('; ')} (${zone})`;
}
