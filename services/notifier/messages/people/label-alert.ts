/** The last line of a message: the rule's title and the severity. */
import type { Alert } from '../../../../contracts/api/alerts.ts';
import { isGeneratedHeadline } from '../../../../core/detection/rules/limit-headline.ts';
import type { AlertDraft } from '../alert-content.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { isBooleanExcursion } from '../describe-boolean.ts';
import { stripControlCharacters } from '../format.ts';
import type { AlertContentContext, NotificationDetails } from '../notification-details.ts';
import { NOTIFICATION_TEXTS } from '../texts.ts';
import { PERSON_TEXTS } from './person-texts.ts';

interface Labelled extends Pick<AlertDraft, 'title'> {
  readonly alert: Alert;
  /** The rule's title in the recipient's language; undefined for an outage. */
  readonly headline: string | undefined;
  /** For an all-clear whose title does not say so: an SMS has no tick. */
  readonly saysResolved: boolean;
}

/** `Leak alarm` and `Device offline` say no more than `leak since 06:21` and `offline since 06:21`. */
export function hasRedundantHeadline(
  { headline, excursion, rule }: Alert,
  labels?: ReadonlyMap<string, string>,
): boolean {
  if (rule.kind === 'absence') return isGeneratedHeadline(headline, 'offline', '');
  if (excursion === undefined || !isBooleanExcursion(excursion)) return false;
  const metric = excursion.metric ?? '';
  return isGeneratedHeadline(headline, 'state', metric, labels?.get(metric));
}

/** `Alert: Too warm (severe).` The rule's title is left out if it adds nothing to the message's title. */
export function labelAlert(
  { alert, title, headline, saysResolved }: Labelled,
  { end, measurement }: NotificationDetails,
  { language }: AlertContentContext,
): string | undefined {
  if (end?.reason === 'false_alarm') return undefined;
  const texts = PERSON_TEXTS[language];
  const { outcomes, peak } = ALERT_TEXTS[language];
  const severity = NOTIFICATION_TEXTS[language].severities[end?.peakSeverity ?? alert.severity];
  if (headline === undefined) return end ? undefined : texts.severity(severity);
  const name = stripControlCharacters(headline);
  const labelled = (label: string): string => `${label}: ${name} (${severity.toLowerCase()}).`;
  const isRedundant = hasRedundantHeadline(alert, measurement?.metrics.labels);
  if (saysResolved) return isRedundant ? `${outcomes.recovered}. ${peak(severity)}` : labelled(outcomes.recovered);
  const isNamed = isRedundant || title.toLowerCase().includes(name.toLowerCase());
  if (end === undefined) return isNamed ? texts.severity(severity) : labelled(texts.alert);
  return isNamed ? peak(severity) : labelled(texts.endedAlert);
}
