import { z } from 'zod';

const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
const WEEKDAYS: Readonly<Record<string, (typeof DAYS)[number]>> = Object.fromEntries(
  DAYS.map((day) => [`${day.charAt(0).toUpperCase()}${day.slice(1)}`, day]),
);
const DAY_MIN = 24 * 60;
const WEEK_MIN = 7 * DAY_MIN;

const timeOfDay = z.string().regex(/^([01]\d|2[0-3]):[0-5]\d$|^24:00$/, 'a time of day, such as 07:30');

/** Hours of a week in which a rule may tell people. */
export const scheduleSchema = z.strictObject({
  /** IANA name. */
  time_zone: z.string().refine(isTimeZone, 'not a time zone, such as America/Mexico_City'),
  windows: z
    .array(
      z
        .strictObject({ days: z.array(z.enum(DAYS)).min(1).max(7), from: timeOfDay, to: timeOfDay })
        .refine(({ from, to }) => from !== to && from !== '24:00', {
          path: ['from'],
          error: 'a window ends at another time than it begins; 00:00 to 24:00 is a whole day',
        }),
    )
    .min(1)
    .max(21),
});
export type Schedule = z.infer<typeof scheduleSchema>;

/** A time in which a rule tells nobody, of some devices or of all. */
export const muteSchema = z
  .strictObject({
    from: z.iso.datetime({ offset: true }).optional(),
    until: z.iso.datetime({ offset: true }),
    devices: z.array(z.string()).min(1).optional(),
  })
  .refine(({ from, until }) => from === undefined || Date.parse(from) < Date.parse(until), {
    path: ['until'],
    error: 'it must end after it has begun',
  });
export type Mute = z.infer<typeof muteSchema>;

export interface NotificationTimes {
  readonly schedule?: Schedule | undefined;
  readonly mutes: readonly Mute[];
}

/**
 * Whether a rule may tell people of something at a time.
 *
 * @param device undefined for what is of no device
 * @param timeUs event time, Unix microseconds
 */
export function isInForce({ schedule, mutes }: NotificationTimes, device: string | undefined, timeUs: number): boolean {
  const timeMs = timeUs / 1000;
  return mutesAt(mutes, device, timeMs).length === 0 && (schedule === undefined || isOpen(schedule, timeMs));
}

/** Those that keep it from telling then. */
export function mutesAt(mutes: readonly Mute[], device: string | undefined, timeMs: number): readonly Mute[] {
  if (mutes.length === 0) return mutes;
  return mutes.filter(
    ({ from, until, devices }) =>
      (devices === undefined || (device !== undefined && devices.includes(device))) &&
      (from === undefined || Date.parse(from) <= timeMs) &&
      timeMs < Date.parse(until),
  );
}

/** A window that ends earlier in the day than it begins goes on in the next day. */
export function isOpen({ time_zone: timeZone, windows }: Schedule, timeMs: number): boolean {
  const { day, minute } = wallClock(timeZone, timeMs);
  const before = DAYS[(DAYS.indexOf(day) + DAYS.length - 1) % DAYS.length];
  return windows.some(({ days, from, to }) => {
    const [fromMin, toMin] = [minuteOf(from), minuteOf(to)];
    if (fromMin < toMin) return days.includes(day) && fromMin <= minute && minute < toMin;
    return (
      (days.includes(day) && fromMin <= minute) || (before !== undefined && days.includes(before) && minute < toMin)
    );
  });
}

/** Up to the next beginning of a window, or the next change of the clocks on the wall if that comes first; 1 at least. */
export function closedMinutes({ time_zone: timeZone, windows }: Schedule, timeMs: number): number {
  const minuteOfWeek = (ms: number): number => {
    const { day, minute } = wallClock(timeZone, ms);
    return DAYS.indexOf(day) * DAY_MIN + minute;
  };
  const now = minuteOfWeek(timeMs);
  const starts = windows.flatMap(({ days, from }) => days.map((day) => DAYS.indexOf(day) * DAY_MIN + minuteOf(from)));
  let minutes = Math.min(...starts.map((start) => (start > now ? start - now : start - now + WEEK_MIN)));
  const isAsNow = (): boolean => (now + minutes) % WEEK_MIN === minuteOfWeek(timeMs + minutes * 60_000);
  while (minutes > 1 && !isAsNow()) minutes = Math.floor(minutes / 2);
  return minutes;
}

const clocks = new Map<string, Intl.DateTimeFormat>();

/** What a clock on the wall shows there. */
function wallClock(timeZone: string, timeMs: number): { readonly day: (typeof DAYS)[number]; readonly minute: number } {
  let clock = clocks.get(timeZone);
  if (clock === undefined) {
    clock = new Intl.DateTimeFormat('en-US', {
      timeZone,
      weekday: 'short',
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
    });
    clocks.set(timeZone, clock);
  }
  const parts = new Map(clock.formatToParts(timeMs).map(({ type, value }) => [type, value]));
  const day = WEEKDAYS[parts.get('weekday') ?? ''];
  if (day === undefined) throw new Error(`no weekday in ${timeZone}`);
  return { day, minute: (Number(parts.get('hour')) * 60 + Number(parts.get('minute'))) % DAY_MIN };
}

function minuteOf(time: string): number {
  return Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
}

function isTimeZone(name: string): boolean {
  try {
    new Intl.DateTimeFormat('en-US', { timeZone: name });
    return true;
  } catch {
    return false;
  }
}
