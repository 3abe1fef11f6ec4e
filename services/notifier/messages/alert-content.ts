import { alertStartedAt } from '../../../control/alerting/alerts/started-at.ts';
import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { isOngoing } from '../../../core/place-warning/decide.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { isOpening } from '../../../core/text/boolean-words.ts';
import type {
  AlertEndDetails,
  NotificationDetails,
  EarthquakeDetails,
  DeviceAlertEvidence,
} from './notification-details.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { describeBoolean, describeDoor, isBooleanExcursion } from './describe-boolean.ts';
import { describeCourse, describeEarlierPeak, describeEndGap } from './describe-course.ts';
import { formatExpectedShakingLines, type MessageTimeContext } from './describe-shaking.ts';
import {
  formatEndedAlertTimeline,
  describeAlertEnd,
  describeNotificationReason,
  alertEndOutcomeOf,
  alertTitle,
  hasRecovered,
  isFollowUpReason,
} from './describe-state.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import {
  formatDuration,
  formatTimestamp,
  joinNonEmpty,
  stripControlCharacters,
  type LanguageAndTimeZone,
  formatValue,
  READING_DIGITS,
  unitSymbol,
} from './format.ts';
import { exerciseDisclaimer, type Marking } from './notice.ts';
import { placeQuery } from './public-link.ts';
import { excursionOf, isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import { selectPlaces, wordClosing, wordShortWarning, type ShortMessage } from './short-message.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';
import { urgencyOf, type Urgency } from './urgency.ts';

/** Significant digits for rates, scores and peak accelerations. */
const COMPUTED_DIGITS = 3;
const ALL_DIGITS = 17;

/** `Mains meter measured 205.2 V, below 207 V.` */
function describeMeasurement(
  measurement: DeviceAlertEvidence,
  locale: LanguageAndTimeZone,
  nowMs: number,
): string | undefined {
  const { ruleKind, probe, evidence, reading, when, atMs, zoneName } = measurement;
  const device = probe === undefined ? measurement.device : `${measurement.device} (${probe})`;
  const { language } = locale;
  const texts = ALERT_TEXTS[language];
  const { limit, measure } = evidence;
  if (when === 'inside' || when === 'outside') return texts.geofence(device, when, zoneName);
  if (limit === undefined) return undefined;
  const compare = (value: number, unit: string | null, digits: number, phrase: typeof texts.measured): string => {
    const shownLimit = formatValue(limit, unit, language, READING_DIGITS);
    // Rounding must not produce "207 V, below 207 V".
    const shown = [digits, READING_DIGITS, ALL_DIGITS]
      .map((each) => formatValue(value, unit, language, each))
      .find((each) => each !== shownLimit);
    // A repeated alert can be between its threshold and its recovery threshold.
    const holds = { above: value > limit, below: value < limit, beyond: Math.abs(value) > limit };
    const comparison = when !== undefined && holds[when] ? when : 'unknown';
    return `${phrase(device, shown ?? shownLimit)}${texts.comparisons[comparison](shownLimit)}`;
  };
  if (ruleKind === 'threshold' && reading !== null) {
    return compare(reading.value, reading.unit, READING_DIGITS, texts.measured);
  }
  if (measure === undefined) return undefined;
  switch (ruleKind) {
    case 'rate':
      return compare(measure, `${unitSymbol(reading?.unit ?? '')}/s`, COMPUTED_DIGITS, texts.changed);
    case 'deviation':
      return compare(measure, null, COMPUTED_DIGITS, texts.deviated);
    case 'absence': {
      const probes = evidence.silent_metrics;
      const sinceMs = (probes?.at(-1)?.since_us ?? atMs * 1000 - measure * 1e6) / 1000;
      const name = probes ? `${device} (${probes.map(({ metric }) => metric).join(', ')})` : device;
      return texts.silent(name, formatTimestamp(sinceMs, locale, nowMs), formatDuration(limit * 1000));
    }
    default:
      return undefined;
  }
}

/** The reading that resolved a threshold or absence alert. */
function describeEndingReading(alert: RecipientAlert, end: AlertEndDetails, language: Language): string | undefined {
  if (isFullAlert(alert) && alert.rule.kind === 'absence') return ALERT_TEXTS[language].reportsAgain;
  if (!isFullAlert(alert) || alert.rule.kind !== 'threshold' || alert.strongest === null) return undefined;
  const { value, unit } = alert.strongest;
  return ALERT_TEXTS[language][hasRecovered(end) && end.isBeyondOtherLimit !== true ? 'recovered' : 'latest'](
    formatValue(value, unit, language, READING_DIGITS),
  );
}

/** `Peak: 11.5 °C, above 8 °C.` Undefined if the readings were not available. */
function describePeak(alert: RecipientAlert, storedPeak: number | undefined, language: Language): string | undefined {
  const { peak, threshold, condition, measure, unit = null } = excursionOf(alert) ?? {};
  const peakValue = peak?.value ?? storedPeak;
  if (peakValue === undefined || typeof threshold !== 'number') return undefined;
  const texts = ALERT_TEXTS[language];
  const format = (value: number, digits: number): string =>
    formatValue(value, measure === 'rate' ? `${unitSymbol(unit ?? '')}/s` : unit, language, digits);
  const limit = format(threshold, READING_DIGITS);
  const rounded = format(peakValue, measure === 'rate' ? COMPUTED_DIGITS : READING_DIGITS);
  const side = condition === 'above' || condition === 'below' || condition === 'beyond' ? condition : 'unknown';
  const shown = rounded === limit ? format(peakValue, ALL_DIGITS) : rounded;
  return `${texts.extreme(shown, side === 'below')}${texts.comparisons[side](limit)}`;
}

/** The stations that confirmed a quorum. `listening` counts only those that the wave had reached, not all that are online. */
function describeQuorum(alert: RecipientAlert, isEarthquake: boolean, language: Language): string {
  const texts = ALERT_TEXTS[language];
  const { agreement } = alert;
  const highest = isFullAlert(alert) && alert.rule.kind === 'quorum' ? alert.strongest : null;
  const sentences: string[] = [];
  if (agreement !== null && isEarthquake) {
    // Stations join from beyond the rule's radius as the waves spread.
    sentences.push(EARTHQUAKE_TEXTS[language].triggered(agreement.votes));
  } else if (agreement !== null) {
    const { votes, listening, within_m: withinM, took_s: tookS } = agreement;
    const km = formatValue(withinM / 1000, null, language, COMPUTED_DIGITS);
    sentences.push(texts.triggered(votes, listening !== null && listening > votes ? listening : undefined, km));
    if (tookS !== null && tookS >= 1) sentences.push(texts.detectedIn(Math.round(tookS)));
  }
  if (highest !== null) {
    const value = formatValue(highest.value, highest.unit, language, COMPUTED_DIGITS);
    sentences.push(texts.highest(highest.device.name, value));
  }
  return sentences.join(' ');
}

/** The localized content of a notification about one alert. Each channel type formats it. */
export interface AlertMessageContent {
  readonly alert: RecipientAlert;
  readonly marking: Marking;
  /** The event type for machine receivers: `raised` for the first one that they get, whatever the version. */
  readonly kind: TransitionKind;
  readonly reason: NotificationReason;
  readonly title: string;
  /** The complete plain-text body, without the title and without links. It has line breaks. */
  readonly text: string;
  /** For an earthquake's warning, and for its end if the public page shows it. */
  readonly short: ShortMessage | undefined;
  readonly urgency: Urgency;
  readonly severity: string;
  /** How the alert ended, such as "Resolved"; undefined while it is active. */
  readonly outcome: string | undefined;
  /** Notes on a delay, and on the reason for a follow-up notification. */
  readonly remark: string | undefined;
  /** For an ended earthquake: a note that another one is still active for this recipient. Also part of `remark`. */
  readonly otherActive?: string | undefined;
  /** Start, duration and peak severity of an ended alert. */
  readonly timeline: string | undefined;
  readonly evidenceText: string | undefined;
  /** For a past alert: its start and peak, which tell it from the others in a summary. */
  readonly recap?: string | undefined;
  readonly instruction: string | undefined;
  /** For a subscriber's closing email: the town's instructions and general advice. */
  readonly nextSteps: readonly string[];
  readonly began: string;
  /** True while an active earthquake's waves may be travelling. Enables arrival times and the map. */
  readonly isWarning: boolean;
  /** Undefined for other kinds of alert, and for a false alarm. */
  readonly earthquake: EarthquakeDetails | undefined;
  /** For an earthquake: the last line of `text`, which channels must not truncate. */
  readonly disclaimer: string | undefined;
  /** The alert's page in the console, or the public page. */
  readonly url: string;
  /** The earthquake's public page. Undefined if there is none, and in a request to acknowledge, which needs the console. */
  readonly publicPageUrl: string | undefined;
  /** The alert continues one from before maintenance or a handover, and may have begun with its acknowledgement. */
  readonly isContinuation?: boolean;
  /** Whether to offer the acknowledge link, `${url}#take`. */
  readonly canAcknowledge: boolean;
}

export interface AlertContentContext extends LanguageAndTimeZone {
  readonly publicUrl: string;
  readonly kind: TransitionKind;
  readonly reason: NotificationReason;
  readonly nowMs: number;
  /** Zero for a message that is on time. */
  readonly lateByMs: number;
  /** Undefined for an alert that was raised on time. */
  readonly detectionDelayMs?: number | undefined;
  readonly hasOtherEarthquake?: boolean | undefined;
  /** A program may match the text, so it keeps the general wording of booleans. */
  readonly isMachine?: boolean;
  /** The route's `urgency_by_shaking`. */
  readonly isUrgencyByShaking?: boolean;
  readonly marking: Marking;
  readonly isOnPublicPage: boolean;
  /** The town's advice for after an earthquake. */
  readonly townInstructions: string;
  /** A subscriber's location. */
  readonly home: Position | undefined;
}

/** A delayed earthquake message keeps its urgency for this long. S waves travel over 600 km in it. */
const WAVES_TRAVEL_MS = 180_000;
/** Rule kinds whose evidence is a value, which could be mistaken for the current one after the alert has ended. */
const VALUE_RULE_KINDS: ReadonlySet<string> = new Set(['threshold', 'rate', 'deviation']);

export function buildAlertContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const { language, publicUrl, kind, reason, nowMs, lateByMs, marking, home } = context;
  const { earthquake, hiddenDevice, isStartUncertain = false } = facts;
  // A drill that is ended early was no false alarm.
  const end: AlertEndDetails | undefined =
    facts.end && marking === 'Drill' ? { ...facts.end, cause: 'resolved' } : facts.end;
  const texts = ALERT_TEXTS[language];
  const earthquakeTexts = EARTHQUAKE_TEXTS[language];
  const isRecent = nowMs <= (earthquake?.raisedMs ?? 0) + WAVES_TRAVEL_MS;
  // Fresh readings with an origin whose shaking was already over: the origin is wrong, and must not withhold the advice.
  const isMistimed =
    isRecent && earthquake && earthquake.lastEndsMs <= earthquake.raisedMs && context.detectionDelayMs === undefined;
  const isStale = end === undefined && earthquake !== undefined && nowMs >= earthquake.lastEndsMs && !isMistimed;
  const isWarning = end === undefined && earthquake !== undefined && !isStale;
  const outcome = end && alertEndOutcomeOf(end, reason);
  const started = formatTimestamp(Date.parse(hiddenDevice?.times?.started_at ?? alertStartedAt(alert)), context, nowMs);
  const began = isStartUncertain ? texts.orEarlier(started) : started;
  const otherActive = earthquake && context.hasOtherEarthquake === true ? earthquakeTexts.otherActive : undefined;
  const describeEnd = (given: AlertEndDetails): string =>
    outcome === 'past' && !facts.measurement && !hiddenDevice
      ? texts.pastEvent
      : describeAlertEnd(given, reason, language);
  // An earthquake's update can replace the first message within a second, so it repeats the note.
  const notesDelay = reason === 'raised' || (isWarning && !isFollowUpReason(reason));
  const detectionDelayMs = notesDelay ? (context.detectionDelayMs ?? 0) : 0;
  const hasEased = reason === 'worsened' && facts.earlierPeak !== undefined;
  const remarks = [
    detectionDelayMs > 0 ? texts.raisedLate(formatDuration(detectionDelayMs)) : undefined,
    lateByMs > 0 ? texts.late(formatDuration(lateByMs)) : undefined,
    isStale ? earthquakeTexts.stale(formatDuration(nowMs - earthquake.raisedMs)) : undefined,
    end ? describeEnd(end) : hasEased ? undefined : describeNotificationReason(alert, reason, language),
    end && facts.measurement?.probe && texts.probe(facts.measurement.probe),
    describeEarlierPeak(facts, context),
    hiddenDevice && texts.hiddenDevice,
    otherActive,
    earthquake && end?.cause === 'resolved' && marking !== 'Drill' ? earthquakeTexts.aftershocks : undefined,
  ];
  const ruleInstruction = facts.instruction === undefined ? undefined : stripControlCharacters(facts.instruction);
  const instruction =
    ruleInstruction ?? (!isWarning ? undefined : isMistimed ? earthquakeTexts.advice : adviceOf(earthquake, language));
  const isFollowUp = end === undefined && isFollowUpReason(reason);
  const page = earthquake && context.isOnPublicPage ? `${publicUrl}/public/earthquakes/${alert.id}` : undefined;
  const query = home === undefined ? '' : placeQuery(home, earthquake?.places[0]?.name, language);
  const evidenceText = isFullAlert(alert) ? describeEvidence(alert, facts, context) : undefined;
  const recap =
    outcome === 'past'
      ? joinNonEmpty(
          [texts.began(began), describePeak(alert, facts.measurement?.storedPeak, language) ?? evidenceText],
          ' ',
        )
      : undefined;
  const content = {
    alert,
    marking,
    kind,
    reason,
    title: alertTitle({ alert, marking }, outcome && texts.outcomes[outcome], language),
    urgency: urgencyOf(alert, {
      isEarthquake: earthquake !== undefined,
      isStale: isStale && lateByMs > 0 && !isRecent,
      loudness: context.isUrgencyByShaking === true ? earthquake?.warning.loudness : undefined,
    }),
    severity: NOTIFICATION_TEXTS[language].severities[alert.severity],
    outcome: outcome && texts.outcomes[outcome],
    remark: joinNonEmpty(remarks, ' ') || undefined,
    otherActive,
    timeline:
      end && (isFullAlert(alert) ? formatEndedAlertTimeline(alert, end, began, facts, language) : texts.began(began)),
    evidenceText,
    recap,
    nextSteps: [],
    instruction: end ? undefined : instruction,
    began,
    isWarning,
    earthquake: end?.cause === 'false-alarm' ? undefined : earthquake,
    disclaimer: earthquake && earthquakeTexts.disclaimer,
    url: isFullAlert(alert) ? `${publicUrl}/alerts/${alert.id}` : `${page ?? `${publicUrl}/public`}${query}`,
    publicPageUrl: isFollowUp ? undefined : page,
    isContinuation: isFullAlert(alert) && (alert.continues !== undefined || facts.isTakeover === true),
    canAcknowledge:
      isFullAlert(alert) && alert.warned_only !== true && end === undefined && alert.acknowledged === null,
  };
  const timing = { ...context, sentMs: nowMs };
  if (earthquake !== undefined && outcome !== undefined && outcome !== 'false-alarm' && outcome !== 'past')
    return withClosing({ ...content, earthquake }, context);
  // A machine's `worsened` is a higher severity, and a person's is a higher class.
  const isRise = reason === 'worsened' && context.isMachine !== true;
  const short =
    earthquake !== undefined && end === undefined && !isFollowUp
      ? wordShortWarning({ ...content, earthquake }, { instruction: ruleInstruction, isRise }, timing)
      : undefined;
  return { ...content, short, text: renderAlertBody(content, timing) };
}

type Draft = Omit<AlertMessageContent, 'text' | 'short'>;

/** Subscribers, and phones while the earthquake is public, read what to do next instead of an alert's resolution. */
function withClosing(
  content: Draft & { readonly earthquake: EarthquakeDetails },
  context: AlertContentContext,
): AlertMessageContent {
  const timing = { ...context, sentMs: context.nowMs };
  const texts = ALERT_TEXTS[context.language];
  const outcome = alertTitle(content, undefined, context.language);
  const source = content.alert.near === null ? undefined : `${outcome}.`;
  const closing = {
    ...content,
    ...wordClosing(content, context.townInstructions, timing),
    // A drill has no outcome.
    earthquake:
      content.marking === 'Drill'
        ? undefined
        : { ...content.earthquake, source, isForResidents: true, places: selectPlaces(content.earthquake) },
    instruction: adviceOf(content.earthquake, context.language),
    outcome,
    remark:
      joinNonEmpty(
        [
          content.reason === 'missed' && !isOngoing(content.earthquake.warning) ? texts.missed : undefined,
          content.otherActive,
        ],
        ' ',
      ) || undefined,
    timeline: texts.began(content.began),
    evidenceText: undefined,
  };
  const short = { title: closing.title, text: renderAlertBody(closing, timing) };
  if (!isFullAlert(content.alert)) return { ...closing, text: short.text, short };
  return { ...content, text: renderAlertBody(content, timing), short: context.isOnPublicPage ? short : undefined };
}

/** Taking cover is advised from intensity III at the recipient's location or, without one, anywhere. */
function adviceOf({ warning, places: [first] }: EarthquakeDetails, language: Language): string | undefined {
  if (!isOngoing(warning)) return undefined;
  const { advice, beReady } = EARTHQUAKE_TEXTS[language];
  if ((warning.level ?? warning.estimatedLevel ?? Infinity) >= MIN_WARNING_INTENSITY) return advice;
  return first?.isOwn === true ? beReady : undefined;
}

function describeEvidence(
  alert: RecipientAlert,
  { end, measurement, earthquake, offlineGateway }: NotificationDetails,
  context: AlertContentContext,
): string | undefined {
  if (end?.cause === 'false-alarm') return undefined;
  const { language, nowMs } = context;
  const excursion = excursionOf(alert);
  if (measurement && excursion && isBooleanExcursion(excursion)) {
    if (isOpening(excursion.metric ?? '') && context.isMachine !== true)
      return stripControlCharacters(describeDoor(measurement.device, excursion, end, context));
    return stripControlCharacters(describeBoolean(measurement.device, excursion, end, language));
  }
  const evidence = measurement
    ? describeMeasurement(measurement, context, nowMs)
    : describeQuorum(alert, earthquake !== undefined, language);
  const hasOffset = measurement?.hasOffset === true && VALUE_RULE_KINDS.has(measurement.ruleKind);
  const offsetNote = hasOffset ? ALERT_TEXTS[language].includesOffset : undefined;
  if (end === undefined && evidence && measurement?.ruleKind === 'threshold' && isFollowUpReason(context.reason))
    return stripControlCharacters(
      joinNonEmpty([describeCourse(alert, measurement, evidence, context), offsetNote], ' '),
    );
  const isPeakValue = end !== undefined && VALUE_RULE_KINDS.has(measurement?.ruleKind ?? '');
  const sentences = [
    end?.cause === 'resolved' ? describeEndGap(alert, context) : undefined,
    end?.cause === 'resolved' ? describeEndingReading(alert, end, language) : undefined,
    isPeakValue && evidence !== undefined
      ? (describePeak(alert, measurement?.storedPeak, language) ?? ALERT_TEXTS[language].atPeak(evidence))
      : evidence,
    isPeakValue && evidence !== undefined && !excursion?.peak ? ALERT_TEXTS[language].peakUnknown : undefined,
    offsetNote,
    offlineGateway &&
      ALERT_TEXTS[language].gatewayOffline(
        offlineGateway.id,
        formatTimestamp(offlineGateway.lastSeenMs, context, nowMs),
      ),
  ];
  return stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;
}

/** Channels truncate long texts and lock screens show few lines, so a warning starts with what to do. */
export function renderAlertBody(content: Draft, timing: MessageTimeContext): string {
  const { alert, severity, began, remark, timeline, evidenceText, instruction, earthquake, isWarning, disclaimer } =
    content;
  const texts = ALERT_TEXTS[timing.language];
  const start = !isFullAlert(alert)
    ? texts.began(began)
    : earthquake?.isEstimated === true
      ? `${texts.began(began)} ${EARTHQUAKE_TEXTS[timing.language].severity(severity)}`
      : `${severity}, ${texts.beganAt(began)}.`;
  const lead = timeline ?? start;
  const isFollowUp = isFollowUpReason(content.reason);
  const [headline, ...places] =
    earthquake === undefined ? [] : formatExpectedShakingLines(earthquake, isWarning, { ...timing, isFollowUp });
  const lines = isWarning
    ? [instruction, headline, remark, ...places, lead, evidenceText]
    : [remark, headline, ...places, lead, evidenceText, instruction, ...content.nextSteps];
  return joinNonEmpty([exerciseDisclaimer(content.marking, timing.language), ...lines, disclaimer], '\n');
}
