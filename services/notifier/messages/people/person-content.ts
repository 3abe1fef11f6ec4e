/** The message about one device's alert, for people: where, the value, its limit and since when, and then the rest. */
import { alertStartedAt } from '../../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../../contracts/api/alerts.ts';
import { spanishLimitHeadlineOf } from '../../../../core/detection/rules/limit-headline.ts';
import { kindHas } from '../../../../core/detection/rules/rule-kinds.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import {
  describeLateDetection,
  describeLateMessage,
  draftAlertContent,
  type AlertDraft,
  type AlertMessageContent,
} from '../alert-content.ts';
import { writeSubject } from '../alert-email.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { describeEarlierPeak, describeEndGap } from '../describe-course.ts';
import { alertEndOutcomeOf, describeDuration, describeState, isAllClearEnd, nameAlert } from '../describe-state.ts';
import { emailCallout, emailParagraphs } from '../email-layout.ts';
import { formatTime, joinNonEmpty, stripControlCharacters } from '../format.ts';
import type { AlertContentContext, NotificationDetails } from '../notification-details.ts';
import { NOTIFICATION_TEXTS } from '../texts.ts';
import { describeCondition } from './describe-condition.ts';
import { PERSON_TEXTS } from './person-texts.ts';
import { formatMinute, type Description } from './scene.ts';

export function buildPersonContent(
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const { language, timeZone, reason } = context;
  const { end, measurement } = facts;
  const headline = headlineOf(alert, context);
  const began = formatStart(alert, facts, context);
  const duration = end && describeDuration(alert, end, facts, language, 'minute');
  const scene = measurement && { alert, facts, measurement, context, texts: PERSON_TEXTS[language], began, duration };
  const description = scene && end?.reason !== 'false_alarm' ? describeCondition(headline, scene) : undefined;
  const outcome = end && alertEndOutcomeOf(end, reason);
  const isAllClear = isAllClearEnd(end);
  // After any other end, a value in the title could be mistaken for the current one, or for a recovery.
  const statement = end === undefined || isAllClear ? description?.statement : undefined;
  const naming = nameAlert({ ...alert, headline }, context);
  const name = statement === undefined ? naming.name : `${placeOf(alert)}: ${statement}`;
  const course = description ?? describeTimes(began, duration, facts, context);
  const evidenceText = joinSentences([...course.sentences, ...describeCaveats(alert, facts, context)]);
  const draft = draftAlertContent(alert, facts, context, { ...naming, name, evidenceText });
  const remark = writeRemark(alert, facts, context);
  const story = [evidenceText, course.details && stripControlCharacters(course.details)];
  const isRemarkFirst = end !== undefined && !isAllClear && outcome !== 'past';
  const lines = isRemarkFirst ? [remark, ...story] : [...story, remark];
  const label = labelAlert(headline, { ...draft, isAllClear: isAllClear && statement !== undefined }, facts, context);
  const text = joinNonEmpty([draft.exerciseNote, ...lines, draft.instruction, label], '\n');
  const formula = measurement?.result?.text?.replace(/\s+/g, ' ');
  const footnote = formula && PERSON_TEXTS[language].formula(formula);
  // A tick and the statement say that it is resolved.
  const isPlainAllClear = outcome === 'recovered' && statement !== undefined && alert.status === 'Actual';
  return {
    ...draft,
    began,
    remark,
    text,
    isAllClear,
    chatTitle: isPlainAllClear ? stripControlCharacters(name) : draft.followUpTitle,
    recap: evidenceText,
    wordEmail: (sentMs) => ({
      subject: writeSubject(draft),
      text: joinNonEmpty([text, footnote], '\n'),
      body: [
        ...emailParagraphs(...lines),
        ...(draft.instruction === undefined ? [] : [emailCallout(draft.instruction)]),
        ...emailParagraphs(label, footnote),
      ],
      sentAt: formatTime(sentMs, timeZone, language, true, 'minute'),
    }),
  };
}

const joinSentences = (sentences: readonly (string | undefined)[]): string | undefined =>
  stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;

const placeOf = ({ device, site }: Alert): string => joinNonEmpty([...new Set([device?.name, site])], ', ');

const headlineOf = ({ headline, excursion }: Alert, { language }: AlertContentContext): string =>
  (language === 'es' ? spanishLimitHeadlineOf(headline, excursion?.metric ?? '') : undefined) ?? headline;

function formatStart(alert: Alert, facts: NotificationDetails, context: AlertContentContext): string {
  const time = formatMinute(Date.parse(facts.hiddenDevice?.times?.started_at ?? alertStartedAt(alert)), context);
  return facts.isStartUncertain === true ? ALERT_TEXTS[context.language].orEarlier(time) : time;
}

/** For a recipient who may not see the device, a false alarm, and evidence that says no more. */
function describeTimes(
  began: string,
  duration: string | undefined,
  { end }: NotificationDetails,
  { language }: AlertContentContext,
): Omit<Description, 'statement'> {
  if (end === undefined) return { sentences: [PERSON_TEXTS[language].onlySince(began)] };
  const texts = ALERT_TEXTS[language];
  return { sentences: [duration === undefined ? texts.began(began) : texts.lasted(duration, began)] };
}

function describeCaveats(alert: Alert, { end, measurement }: NotificationDetails, context: AlertContentContext) {
  const hasOffset = measurement?.hasOffset === true && kindHas(measurement.ruleKind, 'hasLimit');
  return [
    end?.isCleared === true ? describeEndGap(alert, context, 'minute') : undefined,
    hasOffset && end?.reason !== 'false_alarm' ? ALERT_TEXTS[context.language].includesOffset : undefined,
  ];
}

const toWholeMinutes = (ms: number): number => (ms < MINUTE_MS ? ms : Math.round(ms / MINUTE_MS) * MINUTE_MS);

function writeRemark(alert: Alert, facts: NotificationDetails, context: AlertContentContext): string | undefined {
  const { reason, language, lateByMs, detectionDelayMs = 0 } = context;
  const delays = { ...context, lateByMs: toWholeMinutes(lateByMs), detectionDelayMs: toWholeMinutes(detectionDelayMs) };
  const isRise = reason === 'worsened' && facts.end === undefined && facts.earlierPeak === undefined;
  const isResolved = facts.end !== undefined && alertEndOutcomeOf(facts.end, reason) === 'recovered';
  const state = isRise ? PERSON_TEXTS[language].worsened : describeState(alert, facts, context);
  return joinSentences([
    isResolved ? undefined : state,
    reason === 'raised' ? describeLateDetection(delays) : undefined,
    describeLateMessage(delays),
    describeEarlierPeak(facts, context, 'minute'),
    facts.hiddenDevice && ALERT_TEXTS[language].hiddenDevice,
  ]);
}

/** `Alert: Too warm (severe).` The rule's title is left out if the message's title has it. */
function labelAlert(
  headline: string,
  { alert, title, isAllClear }: AlertDraft,
  { end }: NotificationDetails,
  { language }: AlertContentContext,
): string | undefined {
  if (end?.reason === 'false_alarm') return undefined;
  const texts = PERSON_TEXTS[language];
  const severity = NOTIFICATION_TEXTS[language].severities[end?.peakSeverity ?? alert.severity];
  const name = stripControlCharacters(headline);
  const labelled = (label: string): string => `${label}: ${name} (${severity.toLowerCase()}).`;
  // An SMS has no tick, so only this line says that the alert is resolved.
  if (isAllClear === true) return labelled(ALERT_TEXTS[language].outcomes.recovered);
  if (!title.toLowerCase().includes(name.toLowerCase())) return labelled(texts.alert);
  return end === undefined ? texts.severity(severity) : ALERT_TEXTS[language].peak(severity);
}
