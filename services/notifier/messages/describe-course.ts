/** Sentences on how an excursion has developed since its alert was raised. */
import { ALERT_TEXTS } from './alert-texts.ts';
import {
  digitsOfReading,
  formatTimestamp,
  formatValue,
  joinNonEmpty,
  type LanguageAndTimeZone,
  type TimePrecision,
} from './format.ts';
import type { DeviceAlertEvidence, NotificationDetails } from './notification-details.ts';
import { excursionOf, type RecipientAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

type Context = LanguageAndTimeZone & { readonly nowMs: number };

/** For an escalation or reminder: dates the alert's own reading, and adds what the stored readings show since. */
export function describeCourse(
  alert: RecipientAlert,
  { atMs, latest, storedPeak }: DeviceAlertEvidence,
  evidenceText: string,
  context: Context,
): string {
  const texts = ALERT_TEXTS[context.language];
  const { peak, condition, unit = null } = excursionOf(alert) ?? {};
  const format = (value: number): string => formatValue(value, unit, context.language, digitsOfReading(value));
  const time = (ms: number): string => formatTimestamp(ms, context, context.nowMs);
  const sentences = [
    latest && texts.latestAt(format(latest.value), time(latest.atMs)),
    // Without stored readings, the peak dates from the last transition and may have been exceeded since.
    peak && storedPeak !== undefined ? texts.extremeSoFar(format(peak.value), condition === 'below') : undefined,
    texts.atTime(time(atMs), evidenceText),
  ];
  return joinNonEmpty(sentences, ' ');
}

/** The recipient may have missed a higher severity that came and went during an outage. */
export function describeEarlierPeak(
  { earlierPeak }: NotificationDetails,
  context: Context,
  precision?: TimePrecision,
  format = (value: number, unit: string | null) => formatValue(value, unit, context.language, digitsOfReading(value)),
): string | undefined {
  if (earlierPeak === undefined) return undefined;
  const { language, nowMs } = context;
  const { atMs, reading } = earlierPeak;
  const value = reading && format(reading.value, reading.unit);
  return ALERT_TEXTS[language].earlierPeak(
    NOTIFICATION_TEXTS[language].severities[earlierPeak.severity],
    formatTimestamp(atMs, context, nowMs, precision),
    value,
  );
}

export function describeEndGap(alert: RecipientAlert, context: Context, precision?: TimePrecision): string | undefined {
  const { ended_after: from, ended_at: to } = excursionOf(alert) ?? {};
  if (!from || !to) return undefined;
  const time = (at: string): string => formatTimestamp(Date.parse(at), context, context.nowMs, precision);
  return ALERT_TEXTS[context.language].endedInGap(time(from), time(to));
}
