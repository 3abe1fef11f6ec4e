import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { EndReason } from '../../../core/alerts/alert.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { formatMaxDuration } from '../../../core/time/format-duration.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import type { AlertContentContext, AlertEndDetails, NotificationDetails } from './notification-details.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { formatDuration, joinNonEmpty, stripControlCharacters, type TimePrecision } from './format.ts';
import { exerciseDisclaimer, exerciseOrTestLabel } from './notice.ts';
import { excursionOf, isFullAlert, siteOf, type RecipientAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

/** The end reason, or a circumstance of a recovery that the recipient must know first. */
type AlertEndOutcome = EndReason | 'missed' | 'past' | 'other-limit' | 'none-back';

export function alertEndOutcomeOf(end: AlertEndDetails, reason: NotificationReason): AlertEndOutcome {
  if (end.isPast === true) return 'past';
  if (!hasRecovered(end)) return end.reason;
  if (end.isBeyondOtherLimit === true) return 'other-limit';
  if (end.isNoneBack === true) return 'none-back';
  return reason === 'missed' ? 'missed' : end.reason;
}

export const hasRecovered = (end: AlertEndDetails): boolean => end.reason === 'recovered';

/** A past alert is over too, but it is news of a problem and not of its end. */
export const isAllClearEnd = (end: AlertEndDetails | undefined): boolean =>
  end !== undefined && alertEndOutcomeOf(end, 'resolved') === 'recovered';

/** What a message calls an alert. */
export interface AlertNaming {
  /** Such as `Too warm: Freezer 2, North building`. */
  readonly name: string;
  /** Such as `Exercise`; undefined for a real alert. */
  readonly exerciseLabel: string | undefined;
  /** Such as `Exercise. This is not a real alert.` */
  readonly exerciseNote: string | undefined;
}

export function nameAlert(
  alert: RecipientAlert,
  { language, isMachine }: Pick<AlertContentContext, 'language' | 'isMachine'>,
): AlertNaming {
  const device = isFullAlert(alert) ? alert.device?.name : undefined;
  // A program may match the title, so it gets the site as a field.
  const site = isMachine === true || siteOf(alert) === device ? undefined : siteOf(alert);
  return {
    name: joinNonEmpty([ALERT_TEXTS[language].headline(alert.headline), joinNonEmpty([device, site], ', ')], ': '),
    exerciseLabel: alert.status === 'Actual' ? undefined : exerciseOrTestLabel(alert.status, language),
    exerciseNote: exerciseDisclaimer(alert.status, language),
  };
}

/** Builds a title such as `Exercise: Resolved: Too warm: Freezer 2`. An exercise or test label always comes first. */
export const alertTitle = ({ exerciseLabel, name }: AlertNaming, prefix?: string): string =>
  stripControlCharacters(joinNonEmpty([exerciseLabel, prefix, name], ': '));

export const isFollowUpReason = (reason: NotificationReason): reason is 'escalation' | 'reminder' =>
  reason === 'escalation' || reason === 'reminder';

/** How the alert ended, why it is sent again, or that it takes over; undefined for the first message of a new one. */
export function describeState(
  { severity }: RecipientAlert,
  { end, measurement, hiddenDevice, earlierPeak, isTakeover }: NotificationDetails,
  { reason, language, isMachine }: Pick<AlertContentContext, 'reason' | 'language' | 'isMachine'>,
): string | undefined {
  const texts = ALERT_TEXTS[language];
  if (end?.isPast === true && !measurement && !hiddenDevice) return texts.pastEvent;
  // The title for programs is "No longer monitored".
  if (end?.reason === 'maintenance' && isMachine === true) return texts.unwatched(texts.unwatchedBecause.maintenance);
  if (end !== undefined) return describeAlertEnd(end, reason, language);
  if (isFollowUpReason(reason)) return texts[reason];
  if (reason === 'raised' && isTakeover === true && isMachine !== true) return texts.takesOver;
  // A severity that has fallen again is told as an earlier peak.
  if (reason !== 'worsened' || earlierPeak !== undefined) return undefined;
  return texts.worsened(NOTIFICATION_TEXTS[language].severities[severity]);
}

const asSentence = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`);

function describeAlertEnd(end: AlertEndDetails, reason: NotificationReason, language: Language): string {
  const texts = ALERT_TEXTS[language];
  const outcome = alertEndOutcomeOf(end, reason);
  if (outcome === 'unwatched') return texts.unwatched(texts.unwatchedBecause[end.change]);
  if (outcome !== 'false_alarm') return texts[outcome];
  if (!end.isByOperator) return texts.cancelledByRecount;
  return joinNonEmpty(
    [texts.cancelledByOperator, end.note ? texts.reason(asSentence(stripControlCharacters(end.note))) : undefined],
    ' ',
  );
}

/** Describes an ended alert's timeline. A false alarm has no peak. */
export function formatEndedAlertTimeline(
  alert: RecipientAlert,
  end: AlertEndDetails,
  began: string,
  facts: NotificationDetails,
  language: Language,
): string {
  const texts = ALERT_TEXTS[language];
  if (end.reason === 'false_alarm') return texts.began(began);
  const duration = describeDuration(alert, end, facts, language, 'second');
  const start = duration === undefined ? texts.began(began) : texts.lasted(duration, began);
  return `${start} ${texts.peak(NOTIFICATION_TEXTS[language].severities[end.peakSeverity])}`;
}

/** A shorter duration keeps its seconds at any precision. */
const WHOLE_MINUTES_FROM_MS = 2 * MINUTE_MS;

/** `5 min`, or its bounds if readings are missing. Only a resolved alert has a known duration. */
export function describeDuration(
  alert: RecipientAlert,
  end: AlertEndDetails,
  { isStartUncertain = false, hiddenDevice }: NotificationDetails,
  language: Language,
  precision: TimePrecision,
): string | undefined {
  if (!hasRecovered(end) || alert.ended_at === null) return undefined;
  const texts = ALERT_TEXTS[language];
  const rounded = (ms: number, round: (minutes: number) => number): number =>
    precision === 'second' || ms < WHOLE_MINUTES_FROM_MS ? ms : round(ms / MINUTE_MS) * MINUTE_MS;
  const times = (isFullAlert(alert) ? periodOf(alert) : undefined) ?? hiddenDevice?.times;
  const { duration_s: durationS, started_at: startedAt = '', ended_after: endedAfter } = times ?? {};
  const activeMs = Date.parse(alert.ended_at) - Date.parse(alert.began_at);
  const durationMs = typeof durationS === 'number' ? durationS * 1000 : Math.max(0, activeMs);
  const shortestMs = endedAfter === undefined ? durationMs : Date.parse(endedAfter) - Date.parse(startedAt);
  const shortest = formatDuration(rounded(shortestMs, Math.floor));
  const longest = formatMaxDuration(rounded(durationMs, Math.ceil));
  // A single reading before a gap, as from a sensor that reports on change, gives no lower bound.
  const hasMinimum = endedAfter !== startedAt;
  if (isStartUncertain) return hasMinimum ? texts.atLeast(shortest) : undefined;
  if (endedAfter !== undefined) return hasMinimum ? texts.between(shortest, longest) : texts.upTo(longest);
  // Until the readings of a backlog are stored, there is no peak, and it is unknown whether they have a gap.
  const { measure, peak } = excursionOf(alert) ?? {};
  const mayHaveGap = end.isPast === true && measure === 'value' && peak === null;
  return mayHaveGap ? texts.upTo(longest) : formatDuration(rounded(durationMs, Math.round));
}
