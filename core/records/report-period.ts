import { addDays } from '../time/add-days.ts';
import { localTimeToUnixMs } from '../time/local-timestamp.ts';
import { createUtcOffsetLookup } from '../time/utc-offset.ts';

export const REPORT_PERIODS = ['weekly', 'monthly'] as const;
type PeriodLength = (typeof REPORT_PERIODS)[number];

/** Leaves a few hours after midnight for late readings, and is clear of clock changes. */
const SEND_AT = '06:00';

export const localDateOf = (ms: number, timeZone: string): string =>
  new Date(ms + createUtcOffsetLookup(timeZone)(ms)).toISOString().slice(0, 10);

/** The week (Monday to Sunday) or month that contains a date, with the days around it and when its report is due. */
export function reportPeriodOf(
  date: string,
  { period, time_zone: timeZone }: { period: PeriodLength; time_zone: string },
) {
  const from = period === 'weekly' ? addDays(date, -((new Date(date).getUTCDay() + 6) % 7)) : `${date.slice(0, 8)}01`;
  const dayAfter = period === 'weekly' ? addDays(from, 7) : `${addDays(from, 31).slice(0, 8)}01`;
  const dueAt = new Date(localTimeToUnixMs(`${dayAfter}T${SEND_AT}`, timeZone));
  return { from, to: addDays(dayAfter, -1), dayBefore: addDays(from, -1), dayAfter, dueAt };
}
export type ScheduledPeriod = ReturnType<typeof reportPeriodOf>;
