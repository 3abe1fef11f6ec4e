import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { SendReason } from '../../../core/notifications/delivery.ts';
import type { AlertFacts } from './alert-facts.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { describeMeasurement, describeQuorum, describeRecovery } from './describe-evidence.ts';
import { describeCourse, describeEnd, describeReason, outcomeOf, titleOf } from './describe-state.ts';
import { formatDuration, formatMoment, formatTime, joinPresent, withoutControls, zoneName } from './format.ts';
import type { Locale } from './format.ts';
import { warningOf } from './notice.ts';
import { findReachedPlaces, type ReachedPlace } from './reached-places.ts';
import { isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import { TEXTS } from './texts.ts';
import { urgencyOf, type Urgency } from './urgency.ts';

export { summaryTitle } from './summary-title.ts';

/** The localized content of a notification about one alert. Each channel type formats it. */
export interface AlertNews {
  readonly alert: RecipientAlert;
  /** The event for a machine: `raised` for the first that it gets, whatever the version. */
  readonly kind: TransitionKind;
  readonly reason: SendReason;
  readonly title: string;
  /** The complete plain-text body, without the title and without links. It has line breaks. */
  readonly text: string;
  readonly urgency: Urgency;
  readonly severity: string;
  /** How it ended, such as "Resolved"; undefined while it is active. */
  readonly outcome: string | undefined;
  /** Whether the message is late, and why it is sent if it is not the first. */
  readonly remark: string | undefined;
  /** Start, duration and peak severity of an ended alert. */
  readonly course: string | undefined;
  /** What was measured. */
  readonly proof: string | undefined;
  /** What to do now. */
  readonly instruction: string | undefined;
  readonly began: string;
  /** An active earthquake whose waves may still be travelling: only then are there arrival times and a map. */
  readonly isWarning: boolean;
  readonly places: readonly ReachedPlace[];
  /** The alert's page in the console, or the public page. */
  readonly url: string;
  /** Whether to offer the acknowledge link, `${url}#take`. */
  readonly canTake: boolean;
}

export interface NewsContext extends Locale {
  /** The console's base URL. */
  readonly publicUrl: string;
  readonly kind: TransitionKind;
  readonly reason: SendReason;
  readonly nowMs: number;
  /** Zero for a message that is on time. */
  readonly lateByMs: number;
}

/** S waves cross the largest listed area, 400 km, in about two minutes. */
const WAVES_TRAVEL_MS = 180_000;
/** Rule kinds whose evidence is a value, which could be mistaken for the current one after the alert has ended. */
const VALUE_RULE_KINDS: ReadonlySet<string> = new Set(['threshold', 'rate', 'deviation']);

export function describeNews(alert: RecipientAlert, facts: AlertFacts, context: NewsContext): AlertNews {
  const { language, publicUrl, kind, reason, nowMs, lateByMs } = context;
  const { end, earthquake } = facts;
  const texts = ALERT_TEXTS[language];
  const isPublic = !isFullAlert(alert);
  const hasPassed = end === undefined && earthquake !== undefined && nowMs - earthquake.raisedMs > WAVES_TRAVEL_MS;
  const isWarning = end === undefined && earthquake !== undefined && !hasPassed;
  const outcome = end && outcomeOf(end, reason);
  const began = formatMoment(Date.parse(alert.began_at), context, nowMs);
  const remarks = [
    lateByMs > 0 ? texts.late(formatDuration(lateByMs)) : undefined,
    hasPassed ? texts.shakingPassed : undefined,
    end ? describeEnd(end, reason, language) : describeReason(alert, reason, language),
  ];
  const advice = isWarning ? texts.advice : undefined;
  const instruction = isPublic ? advice : facts.instruction && withoutControls(facts.instruction);
  const content = {
    alert,
    kind,
    reason,
    title: titleOf(alert, outcome && texts.outcomes[outcome], language),
    urgency: urgencyOf(alert, { isEarthquake: earthquake !== undefined, isStale: hasPassed && lateByMs > 0 }),
    severity: TEXTS[language].severities[alert.severity],
    outcome: outcome && texts.outcomes[outcome],
    remark: joinPresent(remarks, ' ') || undefined,
    course: end && describeCourse(alert, end, began, language),
    proof: proofOf(alert, facts, context),
    instruction: end ? undefined : instruction,
    began,
    isWarning,
    places:
      isWarning && alert.wave !== null
        ? findReachedPlaces(alert.wave, earthquake.strongWithinM, facts.home, language)
        : [],
    url: isPublic ? `${publicUrl}/public` : `${publicUrl}/alerts/${alert.id}`,
    canTake: !isPublic && end === undefined && alert.acknowledged === null,
  };
  return { ...content, text: writeBody(content, context) };
}

function proofOf(alert: RecipientAlert, { end, measurement }: AlertFacts, context: NewsContext): string | undefined {
  if (end?.cause === 'false-alarm') return undefined;
  const { language, nowMs } = context;
  const evidence = measurement ? describeMeasurement(measurement, context, nowMs) : describeQuorum(alert, language);
  const isPeakValue = end !== undefined && VALUE_RULE_KINDS.has(measurement?.ruleKind ?? '');
  const sentences = [
    end?.cause === 'resolved' ? describeRecovery(alert, language) : undefined,
    isPeakValue && evidence !== undefined ? ALERT_TEXTS[language].atPeak(evidence) : evidence,
  ];
  return withoutControls(joinPresent(sentences, ' ')) || undefined;
}

/** Channels truncate long texts and lock screens show few lines, so a warning starts with what to do. */
function writeBody(news: Omit<AlertNews, 'text'>, locale: Locale): string {
  const { alert, severity, began, remark, course, proof, instruction, places } = news;
  const lead = course ?? `${severity}, ${ALERT_TEXTS[locale.language].beganAt(began)}.`;
  const arrivals = places.length === 0 ? [] : [`${arrivalHead(news, locale)}:`, ...describePlaces(places, locale)];
  const lines = news.isWarning ? [instruction, remark, lead, ...arrivals, proof] : [remark, lead, proof, instruction];
  return joinPresent([warningOf(alert.status, locale.language), ...lines], '\n');
}

/** `17:40:24  Oaxaca` */
export const describePlaces = (places: readonly ReachedPlace[], { timeZone, language }: Locale): readonly string[] =>
  places.map(({ name, atMs }) => `${formatTime(atMs, timeZone, language, false)}  ${name}`);

export function arrivalHead({ alert, places }: Pick<AlertNews, 'alert' | 'places'>, locale: Locale): string {
  const { language, timeZone } = locale;
  const head = ALERT_TEXTS[language].arrives(zoneName(places[0]?.atMs ?? 0, timeZone));
  const { test, exercise } = TEXTS[language];
  return alert.status === 'Actual' ? head : `${alert.status === 'Test' ? test : exercise}: ${head}`;
}
