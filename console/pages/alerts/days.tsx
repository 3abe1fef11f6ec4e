import type { AlertDays } from '../../../contracts/api/alerts.ts';
import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { formatDay } from '../../format/times.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';

/** More are a number. */
const MOST_MARKS = 3;
const NAMED_EVERY = 3;

interface DaysProps {
  /** ISO dates, oldest first. */
  readonly days: readonly string[];
  readonly counted: AlertDays | undefined;
  readonly isActual: boolean;
  readonly chosen: string | undefined;
  readonly choose: (day: string | undefined) => void;
}

/** A month at a glance: a column a day. */
export function Days({ days, counted, isActual, chosen, choose }: DaysProps) {
  const t = texts.value;
  const byDay = new Map(counted?.items.map(({ day, alerts }) => [day, alerts]));
  const read = { ...reader.value, timeZone: 'UTC' };
  return (
    <div class="days" role="group" aria-label={t.alerts.days}>
      {days.map((day, index) => {
        const alerts = byDay.get(day) ?? {};
        const all = severitySchema.options.flatMap((severity) => Array<Severity>(alerts[severity] ?? 0).fill(severity));
        const name = formatDay(Date.parse(day), read);
        const told = severitySchema.options
          .filter((severity) => alerts[severity] !== undefined)
          .map((severity) => `${alerts[severity]} ${t.severity[severity]}`);
        const isNamed = (days.length - 1 - index) % NAMED_EVERY === 0 || day === chosen;
        return (
          <button
            key={day}
            type="button"
            class="day"
            disabled={all.length === 0}
            aria-pressed={day === chosen}
            aria-label={all.length === 0 ? name : `${name}: ${told.join(', ')}`}
            onClick={() => choose(day === chosen ? undefined : day)}
          >
            {all.length > MOST_MARKS && <b>+{all.length - MOST_MARKS + 1}</b>}
            {all
              .slice(0, all.length > MOST_MARKS ? MOST_MARKS - 1 : MOST_MARKS)
              .reverse()
              .map((severity, mark) => (
                <span key={mark} class={isActual ? `sev-${severity.toLowerCase()}` : 'exercise-mark'}>
                  <Icon name={severityIcon(severity, isActual ? 'Actual' : 'Exercise')} />
                </span>
              ))}
            {isNamed && <small>{name}</small>}
          </button>
        );
      })}
    </div>
  );
}
