import { byGravity, concernOfAlert } from '../../../core/alerts/concern.ts';
import type { AlertMessageContent } from './alert-content.ts';
import { isFullAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

type Titled = Pick<AlertMessageContent, 'alert' | 'title' | 'followUpTitle'>;

/** Real alerts before exercises, active before ended, then the gravest, then the oldest. */
export const sortAlertsByPriority = <T extends Titled>(alerts: readonly T[]): readonly T[] =>
  alerts
    .map((item) => ({ ...item.alert, item, concern: isFullAlert(item.alert) ? concernOfAlert(item.alert) : undefined }))
    .sort(
      (a, b) =>
        Number(a.status !== 'Actual') - Number(b.status !== 'Actual') ||
        Number(a.state !== 'active') - Number(b.state !== 'active') ||
        byGravity(a, b) ||
        a.began_at.localeCompare(b.began_at),
    )
    .map(({ item }) => item);

/** `Too warm: Freezer 2, and 3 more alerts`. It starts with "Exercise" or "Test" if no alert is real. */
export function summaryTitle(alerts: readonly Titled[], language: Language): string {
  const [worst] = sortAlertsByPriority(alerts);
  if (worst === undefined) return NOTIFICATION_TEXTS[language].summary(0);
  const { followUpTitle: title = worst.title } = worst;
  return alerts.length === 1 ? title : NOTIFICATION_TEXTS[language].andMore(title, alerts.length - 1);
}
