import { DAYS, type WeeklySchedule } from '../../core/detection/rules/active-hours.ts';
import type { Texts } from '../i18n/en.ts';

/** The days and hours of a schedule, without its time zone. Empty without one. */
export function formatSchedule(schedule: WeeklySchedule | undefined, { and, routes: t }: Texts): string {
  const windows = (schedule?.windows ?? []).map(({ days, from, to }) => {
    const sorted = DAYS.filter((day) => days.includes(day));
    const names = sorted.map((day) => t.days[day]);
    const isRange = sorted.length > 2 && DAYS.join().includes(sorted.join());
    const listed = isRange ? t.dayRange(names[0] ?? '', names.at(-1) ?? '') : names.join(', ');
    const hours = from === '00:00' && to === '24:00' ? t.allDay : t.hours(from, to);
    return `${sorted.length === DAYS.length ? t.everyDay : listed} ${hours}`;
  });
  return and(windows);
}

/** `63 h 30 min`: a share of the week is easier to grasp in hours than in days. */
export const formatHoursAndMinutes = (minutes: number): string =>
  [minutes >= 60 && `${Math.floor(minutes / 60)} h`, minutes % 60 > 0 && `${minutes % 60} min`]
    .filter(Boolean)
    .join(' ');
