import type { DailyAlertCounts } from '../../../contracts/api/alerts.ts';
import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { formatShortDate } from '../../format/times.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';

/** Maximum severity icons per day; further alerts are shown as a count. */
const MAX_MARKS = 3;
const LABEL_INTERVAL_DAYS = 3;

interface AlertCalendarProps {
  /** ISO dates, oldest first. */
  readonly days: readonly string[];
  readonly counted: DailyAlertCounts | undefined;
  readonly isActual: boolean;
  readonly chosen: string | undefined;
  readonly choose: (day: string | undefined) => void;
}

/** A calendar strip with one column of severity icons per day. Selecting a day filters the list. */
export function AlertCalendar({ days, counted, isActual, chosen, choose }: AlertCalendarProps) {
  const t = texts.value;
  const byDay = new Map(counted?.items.map(({ day, alerts }) => [day, alerts]));
  const localeSettings = { ...userLocale.value, timeZone: 'UTC' };
  return (
    <div class="days" role="group" aria-label={t.alerts.chartLabel}>
      {days.map((day, index) => {
        const alerts = byDay.get(day) ?? {};
        const all = severitySchema.options.flatMap((severity) => Array<Severity>(alerts[severity] ?? 0).fill(severity));
        const name = formatShortDate(Date.parse(day), localeSettings);
        const summary = severitySchema.options
          .filter((severity) => alerts[severity] !== undefined)
          .map((severity) => `${alerts[severity]} ${t.severity[severity]}`);
        const isLabelled = (days.length - 1 - index) % LABEL_INTERVAL_DAYS === 0 || day === chosen;
        return (
          <button
            key={day}
            type="button"
            class="day"
            disabled={all.length === 0}
            aria-pressed={day === chosen}
            onClick={() => choose(day === chosen ? undefined : day)}
          >
            <span class="sr">{all.length === 0 ? name : `${name}: ${summary.join(', ')}`}</span>
            {all.length > MAX_MARKS && <b aria-hidden="true">+{all.length - MAX_MARKS + 1}</b>}
            {all
              .slice(0, all.length > MAX_MARKS ? MAX_MARKS - 1 : MAX_MARKS)
              .reverse()
              .map((severity, mark) => (
                <span key={mark} class={isActual ? `sev-${severity.toLowerCase()}` : 'exercise-mark'}>
                  <Icon name={severityIcon(severity, isActual ? 'Actual' : 'Exercise')} />
                </span>
              ))}
            {isLabelled && <small aria-hidden="true">{name}</small>}
          </button>
        );
      })}
    </div>
  );
}
