import { addDays } from '../../../core/time/add-days.ts';
import { createZonedCalendar } from '../../../core/time/zoned-calendar.ts';
import { toLocalDate } from '../../format/days.ts';

/** What to export or report on. Empty lists select everything. */
export interface RecordSelection {
  readonly devices: readonly string[];
  /** The id of a site or zone, whose devices are meant if none are chosen. */
  readonly zone: string | undefined;
  readonly metrics: readonly string[];
  /** ISO dates, both inclusive. */
  readonly from: string;
  readonly to: string;
  readonly timeZone: string;
}

export const PERIOD_PRESETS = ['week', 'month', 'lastMonth'] as const;

export function presetPeriod(preset: (typeof PERIOD_PRESETS)[number], today: string): { from: string; to: string } {
  const firstOfMonth = (date: string): string => `${date.slice(0, 8)}01`;
  if (preset === 'week') return { from: addDays(today, -6), to: today };
  if (preset === 'month') return { from: firstOfMonth(today), to: today };
  const to = addDays(firstOfMonth(today), -1);
  return { from: firstOfMonth(to), to };
}

/** Reads the selection from the page's query. Anything missing or malformed gets its default. */
export function readSelection(query: URLSearchParams, defaultTimeZone: string, nowMs: number): RecordSelection {
  const list = (name: string): string[] => [...new Set(query.get(name)?.split(',').filter(Boolean))];
  const date = (name: string): string | undefined => /^\d{4}-\d\d-\d\d$/.exec(query.get(name) ?? '')?.[0];
  const zone = query.get('time_zone') ?? '';
  const timeZone = createZonedCalendar(zone) === undefined ? defaultTimeZone : zone;
  const week = presetPeriod('week', toLocalDate(nowMs, timeZone));
  return {
    devices: list('devices'),
    zone: list('devices').length === 0 ? list('zone')[0] : undefined,
    metrics: list('metrics'),
    timeZone,
    from: date('from') ?? week.from,
    to: date('to') ?? week.to,
  };
}
