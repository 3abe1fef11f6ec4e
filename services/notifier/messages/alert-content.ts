import type { Alert } from '../../../contracts/api/alerts.ts';
import { alertStartedAt } from '../../../contracts/alerts/alert-period.ts';
import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import type { GroupFacts } from '../../../core/notifications/group-facts.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import type { ContentSlots } from './content-slots.ts';
import { describeEarlierPeak } from './describe-course.ts';
import { describeEvidence } from './describe-evidence.ts';
import { describeFormula, SHORT_FORMULA_LENGTH } from './describe-formula.ts';
import {
  alertEndOutcomeOf,
  alertTitle,
  describeState,
  formatEndedAlertTimeline,
  isFollowUpReason,
  nameAlert,
  type AlertNaming,
} from './describe-state.ts';
import { formatDuration, formatTimestamp, joinNonEmpty, stripControlCharacters } from './format.ts';
import type { AlertContentContext, NotificationDetails } from './notification-details.ts';
import { isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';
import { urgencyOf, type Urgency } from './urgency.ts';

/** The localized content of a notification about one alert. Each channel type formats it. */
export interface AlertMessageContent extends ContentSlots {
  /** For a group: the alert that carries the message, with the group's state. */
  readonly alert: RecipientAlert;
  readonly group?: GroupFacts;
  /** The event type for machine receivers: `raised` for the first one that they get, whatever the version. */
  readonly kind: TransitionKind;
  readonly reason: NotificationReason;
  readonly title: string;
  /** The title with `Reminder` or the like, for an active alert that is sent again. */
  readonly followUpTitle?: string | undefined;
  /** The complete plain-text body, without the title and without links. It has line breaks. */
  readonly text: string;
  readonly urgency: Urgency;
  readonly severity: string;
  /** How the alert ended, such as "Resolved"; undefined while it is active. */
  readonly outcome: string | undefined;
  /** The condition is over, so channels show a tick. False for any other end, such as a pause. */
  readonly isAllClear?: boolean;
  /** Says that the alert is not real; undefined if it is. */
  readonly exerciseNote: string | undefined;
  /** Notes on a delay, and on the reason for a follow-up notification. */
  readonly remark: string | undefined;
  /** Start, duration and peak severity of an ended alert. */
  readonly timeline?: string | undefined;
  readonly evidenceText: string | undefined;
  /** What a summary adds to the title, to tell the alert from the others. */
  readonly recap?: string | undefined;
  readonly instruction: string | undefined;
  readonly began: string;
  /** The alert's page in the console, or the public page. */
  readonly url: string;
  /** The alert continues one from before maintenance or a handover, and may have begun with its acknowledgement. */
  readonly isContinuation?: boolean;
  /** Whether to offer the acknowledge link, `${url}#take`. */
  readonly canAcknowledge: boolean;
  /** The recipient's own way to see and acknowledge this alert without a sign-in. Only email and ntfy disclose it. */
  readonly link?: AlertLink | undefined;
}

/** What a link follows from one alert to the next. */
export interface LinkSubject {
  /** Of an incident, a recurrence or an outage. */
  readonly id: string;
  /** The subject of its alerts, such as a device. Null for an outage. */
  readonly about: string | null;
}

export interface AlertLink extends Readonly<Record<'token' | 'pageUrl' | 'postUrl' | 'route' | 'target', string>> {
  readonly subject: LinkSubject;
}

/** The id by which a later message replaces or cancels this one. */
export const tagOf = ({ group, alert }: AlertMessageContent): string => group?.id ?? alert.id;

export const muteUrlOf = ({ group, url }: AlertMessageContent): string | undefined =>
  group?.kind === 'recurrence' && group.endedMs === undefined ? `${url}#mute` : undefined;

export type AlertDraft = Omit<AlertMessageContent, 'text'>;

/** A program may match the title or the text, so they keep the wording of earlier releases. people/ writes for people. */
export function buildMachineContent(
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const { language } = context;
  const evidenceText = describeEvidence(alert, facts, context);
  const draft = draftAlertContent(alert, facts, context, { ...nameAlert(alert, context), evidenceText });
  const timeline = facts.end && formatEndedAlertTimeline(alert, facts.end, draft.began, facts, language);
  const start = timeline ?? describeStart(draft, context);
  const content = { ...draft, timeline, text: renderAlertBody(draft, start) };
  if (alert.rule.kind !== 'formula') return content;
  const abbreviated = { ...draft, evidenceText: describeFormula(alert, facts, context, SHORT_FORMULA_LENGTH) };
  return { ...content, short: { title: draft.title, text: renderAlertBody(abbreviated, start) } };
}

/** What the messages of every kind of alert have in common. */
export function draftAlertContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: AlertContentContext,
  wording: AlertNaming & Pick<AlertDraft, 'evidenceText'>,
): AlertDraft {
  const { language, publicUrl, kind, reason } = context;
  const { end, instruction } = facts;
  const { exerciseNote, evidenceText } = wording;
  const texts = ALERT_TEXTS[language];
  const outcome = end && alertEndOutcomeOf(end, reason);
  const outcomes = context.isMachine === true ? { ...texts.outcomes, ...texts.machineOutcomes } : texts.outcomes;
  const prefix = outcome && outcomes[outcome];
  const began = formatStart(alert, facts, context);
  const recap = (): string => joinNonEmpty([texts.began(began), evidenceText], ' ');
  return {
    alert,
    kind,
    reason,
    title: alertTitle(wording, prefix),
    followUpTitle: !end && isFollowUpReason(reason) ? alertTitle(wording, texts.subjectPrefixes[reason]) : undefined,
    urgency: urgencyOf(alert),
    severity: NOTIFICATION_TEXTS[language].severities[alert.severity],
    outcome: prefix,
    exerciseNote,
    remark: writeRemark(alert, facts, context),
    evidenceText,
    recap: outcome === 'past' ? recap() : undefined,
    instruction: end || instruction === undefined ? undefined : stripControlCharacters(instruction),
    began,
    url: `${publicUrl}/alerts/${alert.id}`,
    canAcknowledge: isFullAlert(alert) && alert.warned_only !== true && !end && alert.acknowledged === null,
  };
}

function formatStart(alert: RecipientAlert, facts: NotificationDetails, context: AlertContentContext): string {
  const startedAt = facts.hiddenDevice?.times?.started_at ?? alertStartedAt(alert);
  const time = formatTimestamp(Date.parse(startedAt), context, context.nowMs);
  return facts.isStartUncertain === true ? ALERT_TEXTS[context.language].orEarlier(time) : time;
}

function writeRemark(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: AlertContentContext,
): string | undefined {
  const texts = ALERT_TEXTS[context.language];
  const sentences = [
    context.reason === 'raised' ? describeLateDetection(context) : undefined,
    describeLateMessage(context),
    describeState(alert, facts, context),
    facts.end && facts.measurement?.probe && texts.probe(facts.measurement.probe),
    describeEarlierPeak(facts, context),
    facts.hiddenDevice && texts.hiddenDevice,
  ];
  return joinNonEmpty(sentences, ' ') || undefined;
}

export const describeLateDetection = ({ detectionDelayMs = 0, language }: AlertContentContext): string | undefined =>
  detectionDelayMs > 0 ? ALERT_TEXTS[language].raisedLate(formatDuration(detectionDelayMs)) : undefined;

export const describeLateMessage = ({ lateByMs, language }: AlertContentContext): string | undefined =>
  lateByMs > 0 ? ALERT_TEXTS[language].late(formatDuration(lateByMs)) : undefined;

/** `Severe, began at 09:11:14 UTC.` */
export const describeStart = ({ severity, began }: AlertDraft, { language }: AlertContentContext): string =>
  `${severity}, ${ALERT_TEXTS[language].beganAt(began)}.`;

/** @param start the line that says when the alert began */
export const renderAlertBody = (
  { exerciseNote, remark, evidenceText, instruction }: AlertDraft,
  start: string,
): string => joinNonEmpty([exerciseNote, remark, start, evidenceText, instruction], '\n');
