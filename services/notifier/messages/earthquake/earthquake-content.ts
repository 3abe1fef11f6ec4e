/** What an earthquake's message says: a warning, a warning that came too late, or the end of the alert. */
import { isOngoing, mayBeSentQuietly, type Loudness } from '../../../../core/place-warning/decide.ts';
import { PUBLIC_DRILL_RULE } from '../../../../core/residents/audience.ts';
import { wordNewsAdvice, wordWarning } from '../../../../core/residents/wording.ts';
import { MIN_WARNING_INTENSITY } from '../../../../core/seismology/intensity.ts';
import { describeLateDetection, describeLateMessage, type AlertMessageContent } from '../alert-content.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { alertEndOutcomeOf, alertTitle, describeState, isFollowUpReason } from '../describe-state.ts';
import { formatDuration, joinNonEmpty } from '../format.ts';
import type { AlertEndDetails, NotificationDetails } from '../notification-details.ts';
import { isFullAlert, type RecipientAlert } from '../recipient-alert.ts';
import type { Language } from '../texts.ts';
import type { Urgency } from '../urgency.ts';
import type { EarthquakeDetails } from './details.ts';
import { layOutReport, layOutWarning, type EarthquakeDraft } from './earthquake-layout.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { placeQuery } from './public-link.ts';
import { draftQuorumContent, nameQuorum, type QuorumContext } from './quorum-content.ts';
import { selectPlaces, wordClosing, wordShortWarning } from './short-message.ts';

export interface EarthquakeContext extends QuorumContext {
  readonly earthquake: EarthquakeDetails;
  readonly hasOtherEarthquake?: boolean | undefined;
  /** Sets the urgency, on a route with `urgency_by_shaking`. */
  readonly loudness?: Loudness | undefined;
  /** Undefined unless the public page shows the earthquake. */
  readonly publicPage?: AlertMessageContent['publicPage'];
  /** The town's advice for after an earthquake. */
  readonly townInstructions: string;
}

const isOver = ({ earthquake, nowMs }: EarthquakeContext): boolean => nowMs >= earthquake.surelyOverMs;

/** Fresh readings with an origin whose shaking was already over: the origin is wrong, and must not withhold the advice. */
function isMistimed(context: EarthquakeContext): boolean {
  const { lastEndsMs, raisedMs } = context.earthquake;
  return lastEndsMs <= raisedMs && context.detectionDelayMs === undefined && !isOver(context);
}

const isStale = (context: EarthquakeContext): boolean =>
  context.nowMs >= context.earthquake.lastEndsMs && !isMistimed(context);

export function buildEarthquakeContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: EarthquakeContext,
): AlertMessageContent {
  const draft = draftEarthquakeContent(alert, facts, context);
  if (facts.end !== undefined) return writeEnd(draft, facts.end, context);
  const reason = describeReason(alert, facts, context);
  return isStale(context) ? writeStale(draft, reason, context) : writeWarning(draft, reason, context);
}

function draftEarthquakeContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: EarthquakeContext,
): EarthquakeDraft {
  const { earthquake, language, publicPage, reason } = context;
  const texts = EARTHQUAKE_TEXTS[language];
  // Stations join from beyond the rule's radius as the waves spread, so the radius is left out.
  const triggeredStations = alert.agreement ? texts.triggered(alert.agreement.votes) : undefined;
  const draft = draftQuorumContent(alert, facts, context, triggeredStations);
  const followUpTitle = isUpdate(alert, context)
    ? alertTitle(nameQuorum(alert, context), texts.update)
    : draft.followUpTitle;
  const asksToAcknowledge = facts.end === undefined && isFollowUpReason(reason);
  const isFalseAlarm = facts.end?.reason === 'false_alarm';
  return {
    ...draft,
    earthquake,
    followUpTitle,
    // A repeated title would read as a second earthquake.
    chatTitle: followUpTitle,
    urgency: urgencyOf(alert, context),
    instruction: isOver(context) ? undefined : draft.instruction,
    otherActive: context.hasOtherEarthquake === true ? texts.otherActive : undefined,
    disclaimer: texts.disclaimer,
    url: isFullAlert(alert) ? draft.url : publicLinkOf(context),
    // Only the console can acknowledge an alert.
    publicPage: asksToAcknowledge ? undefined : publicPage,
    machineFields: machineFieldsOf(alert, isFalseAlarm ? undefined : earthquake),
  };
}

/** The public page, opened at the recipient's home if that is known. */
function publicLinkOf({ earthquake, language, publicUrl, publicPage, home }: EarthquakeContext): string {
  const pageUrl = publicPage?.url ?? `${publicUrl}/public`;
  if (home === undefined) return pageUrl;
  return `${pageUrl}${placeQuery(home, earthquake.places[0]?.name, language)}`;
}

function writeWarning(
  draft: EarthquakeDraft,
  reason: string | undefined,
  context: EarthquakeContext,
): AlertMessageContent {
  const { earthquake, language } = context;
  const { warning, lastEndsMs, surelyOverMs } = earthquake;
  // An update can replace the first message within a second, so it repeats the note.
  const lateDetection = isFollowUpReason(context.reason) ? undefined : describeLateDetection(context);
  const remark = joinSentences(lateDetection, describeLateMessage(context), reason, draft.otherActive);
  const advice = isMistimed(context) ? EARTHQUAKE_TEXTS[language].advice : adviceOf(earthquake, language);
  const endsMs = isOngoing(warning) ? warning.endsMs : Math.max(lastEndsMs, surelyOverMs);
  const { title } = wordWarning({ purpose: warning.purpose, isCancelled: false, endsMs }, language, Infinity);
  const content = withShortWarning({ ...draft, remark, expiry: { atMs: endsMs, title } }, context);
  return layOutWarning({ ...content, instruction: draft.instruction ?? advice }, context);
}

function writeStale(
  draft: EarthquakeDraft,
  reason: string | undefined,
  context: EarthquakeContext,
): AlertMessageContent {
  const { earthquake, language, nowMs } = context;
  const remark = joinSentences(
    context.reason === 'raised' ? describeLateDetection(context) : undefined,
    describeLateMessage(context),
    EARTHQUAKE_TEXTS[language].stale(formatDuration(nowMs - earthquake.raisedMs)),
    reason,
    draft.otherActive,
  );
  return layOutReport(withShortWarning({ ...draft, remark }, context), context);
}

function withShortWarning(draft: EarthquakeDraft, context: EarthquakeContext): EarthquakeDraft {
  const { reason, language, timeZone, nowMs: sentMs } = context;
  if (isFollowUpReason(reason)) return draft;
  // A machine's `worsened` is a higher severity, and a person's is a higher class.
  const isRise = reason === 'worsened' && context.isMachine !== true;
  return {
    ...draft,
    short: wordShortWarning(draft, { instruction: draft.instruction, isRise }, { language, timeZone, sentMs }),
  };
}

function writeEnd(draft: EarthquakeDraft, end: AlertEndDetails, context: EarthquakeContext): AlertMessageContent {
  const { aftershocks } = EARTHQUAKE_TEXTS[context.language];
  const mayHaveAftershocks = end.reason === 'recovered' && context.purpose !== 'drill';
  const remark = joinSentences(draft.remark, draft.otherActive, mayHaveAftershocks ? aftershocks : undefined);
  const earthquake = end.reason === 'false_alarm' ? undefined : draft.earthquake;
  const report = layOutReport({ ...draft, remark, earthquake }, context);
  const outcome = alertEndOutcomeOf(end, context.reason);
  if (outcome === 'false_alarm') return report;
  const isPublic = context.publicPage !== undefined;
  if (outcome === 'past') {
    const forResidents = earthquake && { ...earthquake, isForResidents: true };
    const { title, text } = layOutReport(
      { ...draft, remark, earthquake: forResidents, evidenceText: undefined },
      context,
    );
    return { ...report, short: isPublic ? { title, text } : undefined };
  }
  // Subscribers, and phones while the earthquake is public, read what to do next instead of an alert's resolution.
  const closing = writeClosing(draft, context);
  const short = { title: closing.title, text: closing.text };
  if (!isFullAlert(draft.alert)) return { ...closing, short };
  return { ...report, short: isPublic ? short : undefined };
}

function writeClosing(draft: EarthquakeDraft, context: EarthquakeContext): AlertMessageContent {
  const { earthquake, language, reason } = context;
  const texts = ALERT_TEXTS[language];
  const naming = nameQuorum(draft.alert, context);
  const outcome = alertTitle(naming);
  // The title and the first line already mark an exercise.
  const source = draft.alert.near === null ? undefined : `${alertTitle({ ...naming, exerciseLabel: undefined })}.`;
  const forResidents = { ...earthquake, source, isForResidents: true, places: selectPlaces(earthquake) };
  const wasMissed = reason === 'missed' && !isOngoing(earthquake.warning);
  const hasTwoAlerts = draft.otherActive !== undefined && context.purpose !== 'drill';
  const aboutEnded = hasTwoAlerts ? EARTHQUAKE_TEXTS[language].aboutEnded : undefined;
  const closing = {
    ...draft,
    ...wordClosing(draft, context.townInstructions, language),
    // A drill has no outcome.
    earthquake: context.purpose === 'drill' ? undefined : forResidents,
    instruction: adviceOf(earthquake, language),
    outcome,
    remark: joinSentences(wasMissed ? texts.missed : undefined, draft.otherActive, aboutEnded),
    timeline: texts.began(draft.began),
    evidenceText: undefined,
  };
  return layOutReport(closing, context);
}

const joinSentences = (...sentences: readonly (string | undefined)[]): string | undefined =>
  joinNonEmpty(sentences, ' ') || undefined;

const isUpdate = ({ state, shaking }: RecipientAlert, { reason }: EarthquakeContext): boolean =>
  reason === 'worsened' && state === 'active' && shaking !== undefined;

const describeReason = (alert: RecipientAlert, facts: NotificationDetails, context: EarthquakeContext) =>
  isUpdate(alert, context) ? EARTHQUAKE_TEXTS[context.language].worsened : describeState(alert, facts, context);

/** Taking cover is advised from intensity III at the recipient's location or, without one, anywhere, unless it is news. */
function adviceOf({ warning, places: [firstPlace] }: EarthquakeDetails, language: Language): string | undefined {
  if (!isOngoing(warning)) return undefined;
  if (warning.isNews) return wordNewsAdvice(language);
  const { advice, beReady } = EARTHQUAKE_TEXTS[language];
  const intensity = warning.level ?? warning.estimatedLevel;
  if (intensity === undefined || intensity >= MIN_WARNING_INTENSITY) return advice;
  return firstPlace?.isOwn === true ? beReady : undefined;
}

function urgencyOf({ state, status }: RecipientAlert, context: EarthquakeContext): Urgency {
  const { loudness, lateByMs, earthquake, nowMs } = context;
  // An emergency rings until its alert ends, so it is only for a real alert that has not.
  const mayBeEmergency = state === 'active' && status === 'Actual';
  if (loudness === 'act' && mayBeEmergency) return 'emergency';
  if (loudness === 'aware') return 'normal';
  if (loudness === 'silent') return 'quiet';
  // A message that is on time, such as an escalation, stays urgent after the shaking.
  const isOutdated = lateByMs > 0 && mayBeSentQuietly(earthquake.raisedMs, earthquake.surelyOverMs, nowMs);
  if (state !== 'active' || isOutdated) return 'quiet';
  return mayBeEmergency ? 'emergency' : 'normal';
}

/** The magnitude and the shaking expected in the receiver's zone. Unknown values are omitted. */
function machineFieldsOf(alert: RecipientAlert, earthquake: EarthquakeDetails | undefined): object {
  const { intensity, warning } = earthquake?.places.find(({ isOwn }) => isOwn) ?? {};
  const arrivalMs = warning?.deadlineMs;
  const endsMs = earthquake?.warning.endsMs;
  return {
    drill: (isFullAlert(alert) && alert.rule.id === PUBLIC_DRILL_RULE) || undefined,
    magnitude: earthquake?.magnitude,
    intensity: intensity && Math.floor(intensity * 10) / 10,
    arrives_at: arrivalMs && new Date(arrivalMs).toISOString(),
    shaking_ends_at: endsMs && new Date(endsMs).toISOString(),
  };
}
