import { useMemo } from 'preact/hooks';
import { hourStatusSchema, STATUS_HOURS, type HourStatus } from '../../../contracts/api/overview.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { formatTimeOfDay } from '../../format/times.ts';
import { homeTexts } from '../../i18n/home.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

const SEVERITIES = {
  extreme: 'Extreme',
  severe: 'Severe',
  moderate: 'Moderate',
  minor: 'Minor',
  unknown: 'Unknown',
} as const;

const isSeverity = (status: HourStatus): status is keyof typeof SEVERITIES => status in SEVERITIES;

const nameOf = (status: HourStatus): string =>
  isSeverity(status) ? texts.value.severity[SEVERITIES[status]] : homeTexts.value.hours[status];

/** `07:00–08:00` for each hour of the bars. */
export function useHourLabels(from: string | undefined): readonly string[] {
  const settings = userLocale.value;
  return useMemo(() => {
    if (from === undefined) return [];
    const clock = (hour: number): string =>
      formatTimeOfDay(Date.parse(from) + hour * HOUR_S * 1000, settings, 'minute');
    return Array.from({ length: STATUS_HOURS }, (_, hour) => `${clock(hour)}–${clock(hour + 1)}`);
  }, [from, settings]);
}

interface Props {
  readonly hours: readonly HourStatus[];
  readonly labels: readonly string[];
}

/** One tick for each of the last 24 hours. Its height tells the status as well as its colour does. */
export function StatusBar({ hours, labels }: Props) {
  const t = homeTexts.value;
  const summary = hourStatusSchema.options.flatMap((status) => {
    const count = hours.filter((each) => each === status).length;
    return count === 0 ? [] : t.inHours(nameOf(status), count);
  });
  return (
    <span class="status-bar" role="img" aria-label={t.lastDay(summary.join(', '))}>
      {hours.map((status, hour) => (
        <i key={hour} data-level={status} title={`${labels[hour] ?? ''}: ${nameOf(status)}`} />
      ))}
    </span>
  );
}

/** Explains the ticks that the bars contain. */
export function StatusKey({ bars }: { readonly bars: readonly (readonly HourStatus[] | undefined)[] }) {
  const used = new Set(bars.flat());
  return (
    <p class="marks-key">
      {hourStatusSchema.options
        .filter((status) => used.has(status))
        .map((status) => (
          <span key={status}>
            <span class="status-bar">
              <i data-level={status} />
            </span>
            {nameOf(status)}
          </span>
        ))}
    </p>
  );
}
