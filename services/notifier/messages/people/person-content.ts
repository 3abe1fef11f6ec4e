/** The message about one device's alert, for people: where, the value, its limit and since when, and then the rest. */
import { alertStartedAt } from '../../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../../contracts/api/alerts.ts';
import { offlineHeadlineOf, spanishLimitHeadlineOf } from '../../../../core/detection/rules/limit-headline.ts';
import { kindHas } from '../../../../core/detection/rules/rule-kinds.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import {
  describeLateDetection,
  describeLateMessage,
  draftAlertContent,
  type AlertMessageContent,
} from '../alert-content.ts';
import { writeSubject } from '../alert-email.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { describeEarlierPeak, describeEndGap } from '../describe-course.ts';
import {
  alertEndOutcomeOf,
  describeDuration,
  describeState,
  isAllClearEnd,
  isFollowUpReason,
  nameAlert,
} from '../describe-state.ts';
import { emailCallout, emailParagraphs } from '../email-layout.ts';
import { formatTime, joinNonEmpty, stripControlCharacters } from '../format.ts';
import type { AlertContentContext, NotificationDetails } from '../notification-details.ts';
import { describeCondition } from './describe-condition.ts';
import { hasRedundantHeadline, labelAlert } from './label-alert.ts';
import { PERSON_TEXTS } from './person-texts.ts';
import { formatMinute, formatReading, metricOf, type Description, type Scene } from './scene.ts';

/** What a message says about one alert or one group. */
export interface Story extends Omit<Description, 'statement'> {
  /** The place and a statement. If undefined, the title is the rule's. */
  readonly name?: string | undefined;
  /** The rule's title; undefined for an outage, which has no rule. */
  readonly headline?: string;
  readonly began: string;
  /** Follows the rule's instruction, which an SMS must not lose to it. */
  readonly advice?: string;
  readonly scene?: Scene | undefined;
}

export function buildPersonContent(
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const { language } = context;
  const { end, measurement } = facts;
  const headline = headlineOf(alert, facts, context);
  const began = formatStart(alert, facts, context);
  const duration = end && describeDuration(alert, end, facts, language, 'minute');
  const scene = measurement && { alert, facts, measurement, context, texts: PERSON_TEXTS[language], began, duration };
  const description = scene && end?.reason !== 'false_alarm' ? describeCondition(headline, scene) : undefined;
  // After any other end, a value in the title could be mistaken for the current one, or for a recovery.
  const statement = end === undefined || isAllClearEnd(end) ? description?.statement : undefined;
  const name = statement && `${placeOf(alert)}: ${statement}`;
  const course = description ?? describeTimes(began, duration, facts, context);
  const sentences = [...course.sentences, ...describeCaveats(alert, facts, context)];
  return layOutStory({ ...course, name, headline, began, sentences, scene }, alert, facts, context);
}

export function layOutStory(
  { name, headline, began, sentences, details, advice, scene }: Story,
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const { language, timeZone, reason } = context;
  const { end, measurement } = facts;
  const outcome = end && alertEndOutcomeOf(end, reason);
  const isAllClear = isAllClearEnd(end);
  const naming = nameAlert({ ...alert, headline: headline ?? '' }, context);
  const evidenceText = joinSentences(sentences);
  const draft = draftAlertContent(alert, facts, context, { ...naming, name: name ?? naming.name, evidenceText });
  const remark = writeRemark(alert, facts, context, scene);
  const story = [evidenceText, details && stripControlCharacters(details)];
  const isRemarkFirst = end !== undefined && !isAllClear && outcome !== 'past';
  const lines = isRemarkFirst ? [remark, ...story] : [...story, remark];
  const labelOf = (saysResolved: boolean) =>
    labelAlert({ alert, title: draft.title, headline, saysResolved }, facts, context);
  const textWith = (label: string | undefined): string =>
    joinNonEmpty([draft.exerciseNote, ...lines, draft.instruction, advice, label], '\n');
  const statesRecovery = isAllClear && name !== undefined;
  // An email's heading already starts with "Resolved".
  const emailLabel = labelOf(statesRecovery && outcome !== 'recovered');
  const formula = measurement?.result?.text?.replace(/\s+/g, ' ');
  const footnote = formula && PERSON_TEXTS[language].formula(formula);
  // A tick and the statement say that it is resolved.
  const isPlainAllClear = outcome === 'recovered' && name !== undefined && alert.status === 'Actual';
  return {
    ...draft,
    began,
    remark,
    text: textWith(labelOf(statesRecovery)),
    isAllClear,
    chatTitle: isPlainAllClear ? stripControlCharacters(name) : draft.followUpTitle,
    recap: evidenceText,
    wordEmail: (sentMs) => ({
      subject: writeSubject(draft),
      text: joinNonEmpty([textWith(emailLabel), footnote], '\n'),
      body: [
        ...emailParagraphs(...lines),
        ...(draft.instruction === undefined ? [] : [emailCallout(draft.instruction)]),
        ...emailParagraphs(advice, emailLabel, footnote),
      ],
      sentAt: formatTime(sentMs, timeZone, language, true, 'minute'),
    }),
  };
}

const joinSentences = (sentences: readonly (string | undefined)[]): string | undefined =>
  stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;

export const placeOf = ({ device, site }: Alert): string => joinNonEmpty([...new Set([device?.name, site])], ', ');

export function headlineOf(
  alert: Alert,
  { end, measurement }: NotificationDetails,
  { language }: AlertContentContext,
): string {
  const { headline, excursion, rule } = alert;
  // No earlier message showed the generated title, so the end is named after what they did say.
  if (end !== undefined && measurement && rule.kind === 'absence' && hasRedundantHeadline(alert))
    return PERSON_TEXTS[language].silenceAlert(measurement.evidence.offline_since_us !== undefined);
  const metric = excursion?.metric ?? '';
  const worded =
    language === 'es' ? spanishLimitHeadlineOf(headline, metric) : offlineHeadlineOf(headline, metric, language);
  return worded ?? headline;
}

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

export const toWholeMinutes = (ms: number): number => (ms < MINUTE_MS ? ms : Math.round(ms / MINUTE_MS) * MINUTE_MS);

function writeRemark(
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
  scene: Scene | undefined,
): string | undefined {
  const { reason, language, lateByMs, detectionDelayMs = 0 } = context;
  const delays = { ...context, lateByMs: toWholeMinutes(lateByMs), detectionDelayMs: toWholeMinutes(detectionDelayMs) };
  const isRise = reason === 'worsened' && facts.end === undefined && facts.earlierPeak === undefined;
  const isResolved = facts.end !== undefined && alertEndOutcomeOf(facts.end, reason) === 'recovered';
  const state = isRise ? PERSON_TEXTS[language].worsened : describeState(alert, facts, context);
  return joinSentences([
    isResolved ? undefined : state,
    describeAcknowledgement(alert, facts, context),
    reason === 'raised' ? describeLateDetection(delays) : undefined,
    describeLateMessage(delays),
    describeEarlierPeak(
      facts,
      context,
      'minute',
      scene && ((value, unit) => formatReading(value, unit, metricOf(scene), scene)),
    ),
    facts.hiddenDevice && ALERT_TEXTS[language].hiddenDevice,
  ]);
}

/** Only a recipient who may see the device learns who it was. The notifier does not know the names of API tokens. */
function describeAcknowledgement(
  { acknowledged }: Alert,
  { end, hiddenDevice }: NotificationDetails,
  { language, reason }: AlertContentContext,
): string | undefined {
  if (acknowledged === null || end !== undefined || isFollowUpReason(reason)) return undefined;
  const isNamed = hiddenDevice === undefined && !acknowledged.by.startsWith('token:');
  return PERSON_TEXTS[language].acknowledged(isNamed ? acknowledged.by : undefined);
}
