import { severitySchema } from '../../../core/alerts/alert.ts';
import type { RecipientAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

interface Titled {
  readonly alert: RecipientAlert;
  readonly title: string;
}

/** Real alerts before exercises, active before ended, then by severity, then the newest. */
export const sortAlertsByPriority = <T extends Titled>(alerts: readonly T[]): readonly T[] =>
  alerts.toSorted(
    ({ alert: a }, { alert: b }) =>
      Number(a.status !== 'Actual') - Number(b.status !== 'Actual') ||
      Number(a.state !== 'active') - Number(b.state !== 'active') ||
      severitySchema.options.indexOf(a.severity) - severitySchema.options.indexOf(b.severity) ||
      b.began_at.localeCompare(a.began_at),
  );

/** `Too warm: Freezer 2, and 3 more alerts`. It starts with "Exercise" or "Test" if no alert is real. */
export function summaryTitle(alerts: readonly Titled[], language: Language): string {
  const [worst] = sortAlertsByPriority(alerts);
  if (worst === undefined) return NOTIFICATION_TEXTS[language].summary(0);
  return alerts.length === 1 ? worst.title : NOTIFICATION_TEXTS[language].andMore(worst.title, alerts.length - 1);
}
