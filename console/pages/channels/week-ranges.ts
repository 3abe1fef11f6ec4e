/** The coverage strip's week, on the wall clock of the user's time zone. */
import type { RouteCoverage } from '../../../contracts/api/notifications.ts';
import {
  DAY_MIN,
  DAYS,
  WEEK_MIN,
  weeklyScheduleSchema,
  type WeeklySchedule,
} from '../../../core/detection/rules/active-hours.ts';
import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { createUtcOffsetLookup } from '../../../core/time/utc-offset.ts';
import { localMidnightMs, toLocalDate } from '../../format/days.ts';

/** Minutes from Monday 00:00. The end is exclusive, and lies beyond the week if the range continues into Monday. */
export interface WeekRange {
  readonly from: number;
  readonly to: number;
}

/** The week from Monday that contains a time. */
export class LocalWeek {
  readonly timeZone: string;
  /** As the API takes it. */
  readonly period: { readonly from: string; readonly to: string };
  /** Midnight UTC of Monday's date. */
  readonly #mondayMs: number;
  readonly #offsetAt: (ms: number) => number;

  constructor(nowMs: number, timeZone: string) {
    const todayMs = Date.parse(toLocalDate(nowMs, timeZone));
    const daysSinceMonday = (new Date(todayMs).getUTCDay() + 6) % DAYS.length;
    this.timeZone = timeZone;
    this.#mondayMs = todayMs - daysSinceMonday * DAY_MS;
    this.#offsetAt = createUtcOffsetLookup(timeZone);
    const startOfDay = (day: number): string =>
      new Date(localMidnightMs(this.#mondayMs + day * DAY_MS, timeZone)).toISOString();
    this.period = { from: startOfDay(0), to: startOfDay(DAYS.length) };
  }

  minuteAt(ms: number): number {
    return Math.floor((ms + this.#offsetAt(ms) - this.#mondayMs) / MINUTE_MS);
  }

  rangesOf(spans: RouteCoverage['nobody']): readonly WeekRange[] {
    return spans
      .map(({ from, to }) => ({ from: this.minuteAt(Date.parse(from)), to: this.minuteAt(Date.parse(to)) }))
      // A span can end before it began when the clock is put back.
      .filter(({ from, to }) => from < to);
  }
}

export const countMinutes = (ranges: readonly WeekRange[]): number =>
  ranges.reduce((sum, { from, to }) => sum + to - from, 0);

/** Makes one range of Sunday's last and Monday's first, if they meet. */
export function joinAcrossSunday(ranges: readonly WeekRange[]): readonly WeekRange[] {
  const [first, ...others] = ranges;
  const last = others.at(-1);
  if (first?.from !== 0 || last?.to !== WEEK_MIN) return ranges;
  return [...others.slice(0, -1), { from: last.from, to: WEEK_MIN + first.to }];
}

export const dayAt = (minute: number): (typeof DAYS)[number] =>
  DAYS[Math.floor(minute / DAY_MIN) % DAYS.length] ?? 'mon';

export const clockAt = (minute: number): string => new Date(minute * MINUTE_MS).toISOString().slice(11, 16);

/** A schedule that is open in exactly these ranges; undefined for the whole week, or more ranges than a schedule holds. */
export function scheduleFor(ranges: readonly WeekRange[], timeZone: string): WeeklySchedule | undefined {
  if (countMinutes(ranges) >= WEEK_MIN) return undefined;
  const windows = new Map<string, WeeklySchedule['windows'][number]>();
  for (const range of joinAcrossSunday(ranges).flatMap(splitIntoWindows)) {
    const from = clockAt(range.from);
    const to = range.to % DAY_MIN === 0 ? '24:00' : clockAt(range.to);
    const days = windows.get(from + to)?.days ?? [];
    windows.set(from + to, { days: [...days, dayAt(range.from)], from, to });
  }
  return weeklyScheduleSchema.safeParse({ time_zone: timeZone, windows: [...windows.values()] }).data;
}

/** A window may cross midnight, but only a calendar day may last 24 hours. */
function splitIntoWindows({ from, to }: WeekRange): readonly WeekRange[] {
  const midnight = (Math.floor(from / DAY_MIN) + 1) * DAY_MIN;
  if (to - from < DAY_MIN || to === midnight) return [{ from, to }];
  return [{ from, to: midnight }, ...splitIntoWindows({ from: midnight, to })];
}
