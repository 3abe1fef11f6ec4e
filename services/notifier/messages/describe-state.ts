import type { AlertEndCause } from '../../../core/alerts/end-cause.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { localiseTownName } from '../../../core/places/town-names.ts';
import { formatMaxDuration } from '../../../core/time/format-duration.ts';
import type { AlertEndDetails, NotificationDetails } from './notification-details.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatDuration, joinNonEmpty, stripControlCharacters } from './format.ts';
import { exerciseOrTestLabel, type Marking } from './notice.ts';
import { excursionOf, isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

export type AlertEndOutcome =
  | AlertEndCause
  | 'missed'
  | 'past'
  | 'rule-changed'
  | 'recalibrated'
  | 'other-limit'
  | 'handed-over';

export function alertEndOutcomeOf(end: AlertEndDetails, reason: NotificationReason): AlertEndOutcome {
  if (end.isPast === true) return 'past';
  if (end.isHandedOver === true) return 'handed-over';
  if (end.isByRuleChange === true) return 'rule-changed';
  if (end.isByCalibration === true) return 'recalibrated';
  if (end.isBeyondOtherLimit === true) return 'other-limit';
  return end.cause === 'resolved' && reason === 'missed' ? 'missed' : end.cause;
}

export const hasRecovered = (end: AlertEndDetails): boolean =>
  end.cause === 'resolved' && end.isByRuleChange !== true && end.isByCalibration !== true;

interface MarkedAlert {
  readonly alert: RecipientAlert;
  readonly marking: Marking;
}

/** Builds a title such as `Exercise: Resolved: Too warm: Freezer 2`. An exercise or test label always comes first. */
export function alertTitle({ alert, marking }: MarkedAlert, prefix: string | undefined, language: Language): string {
  const texts = ALERT_TEXTS[language];
  const { near, wave, shaking } = alert;
  const headline = marking === 'Drill' ? EARTHQUAKE_TEXTS[language].noEarthquake : texts.headline(alert.headline);
  const device = isFullAlert(alert) ? alert.device : null;
  const parts = [
    marking === 'Actual' ? undefined : exerciseOrTestLabel(marking, language),
    prefix,
    marking !== 'Drill' && device === null && (wave !== null || shaking !== undefined) && near !== null
      ? texts.near(headline, localiseTownName(near.name, language))
      : headline,
    device?.name,
  ];
  return stripControlCharacters(joinNonEmpty(parts, ': '));
}

export const isFollowUpReason = (reason: NotificationReason): reason is 'escalation' | 'reminder' =>
  reason === 'escalation' || reason === 'reminder';

/** The title of an active alert's escalation or reminder, or of an earthquake's update; undefined for other messages. */
export function followUpTitle(
  { alert, marking, reason }: MarkedAlert & { readonly reason: NotificationReason },
  language: Language,
): string | undefined {
  const update = reason === 'worsened' && alert.shaking !== undefined ? EARTHQUAKE_TEXTS[language].update : undefined;
  const prefix = isFollowUpReason(reason) ? ALERT_TEXTS[language].subjectPrefixes[reason] : update;
  return alert.state === 'active' && prefix ? alertTitle({ alert, marking }, prefix, language) : undefined;
}

/** Why an active alert is sent again; undefined for its first message. */
export function describeNotificationReason(
  { severity, shaking }: RecipientAlert,
  reason: NotificationReason,
  language: Language,
) {
  const texts = ALERT_TEXTS[language];
  if (reason === 'worsened' && shaking !== undefined) return EARTHQUAKE_TEXTS[language].worsened;
  if (reason === 'worsened') return texts.worsened(NOTIFICATION_TEXTS[language].severities[severity]);
  return isFollowUpReason(reason) ? texts[reason] : undefined;
}

const asSentence = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`);

export function describeAlertEnd(end: AlertEndDetails, reason: NotificationReason, language: Language): string {
  const texts = ALERT_TEXTS[language];
  const outcome = alertEndOutcomeOf(end, reason);
  if (outcome === 'unwatched') return texts.unwatched(texts.unwatchedBecause[end.change]);
  if (outcome !== 'false-alarm') return texts[outcome];
  if (!end.isByOperator) return texts.cancelledByRecount;
  return joinNonEmpty(
    [texts.cancelledByOperator, end.note ? texts.reason(asSentence(stripControlCharacters(end.note))) : undefined],
    ' ',
  );
}

/** Describes an ended alert's timeline. Only a resolved alert has a known duration, and a false alarm has no peak. */
export function formatEndedAlertTimeline(
  alert: RecipientAlert,
  end: AlertEndDetails,
  began: string,
  { isStartUncertain = false, hiddenDevice }: NotificationDetails,
  language: Language,
): string {
  const texts = ALERT_TEXTS[language];
  if (end.cause === 'false-alarm') return texts.began(began);
  // A quorum starts and ends at the event times of its triggers, which says nothing about how long it was active.
  const isQuorum = !isFullAlert(alert) || alert.rule.kind === 'quorum';
  const times = excursionOf(alert) ?? hiddenDevice?.times;
  const { duration_s: durationS, started_at: startedAt = '', ended_after: endedAfter } = times ?? {};
  const activeMs = Date.parse(alert.ended_at ?? '') - Date.parse(alert.began_at);
  const durationMs = typeof durationS === 'number' ? durationS * 1000 : Math.max(0, activeMs);
  const [duration, longest] = [formatDuration(durationMs), formatMaxDuration(durationMs)];
  // Until the readings of a backlog are stored, there is no peak, and it is unknown whether they have a gap.
  const { measure, peak } = excursionOf(alert) ?? {};
  const withoutGap = end.isPast === true && measure === 'value' && peak === null ? texts.upTo(longest) : duration;
  const shortest = endedAfter && formatDuration(Date.parse(endedAfter) - Date.parse(startedAt));
  // A single reading before a gap, as from a sensor that reports on change, gives no lower bound.
  const hasMinimum = endedAfter !== startedAt;
  const bounded = (): string =>
    shortest === undefined ? withoutGap : hasMinimum ? texts.between(shortest, longest) : texts.upTo(longest);
  const start =
    hasRecovered(end) && !isQuorum && alert.ended_at !== null && (hasMinimum || !isStartUncertain)
      ? texts.lasted(isStartUncertain ? texts.atLeast(shortest ?? duration) : bounded(), began)
      : texts.began(began);
  return `${start} ${texts.peak(NOTIFICATION_TEXTS[language].severities[end.peakSeverity])}`;
}
