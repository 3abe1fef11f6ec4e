import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { SendReason } from '../../../core/notifications/delivery.ts';
import { findReachedPlaces, type ReachedPlace } from './reached-places.ts';
import { isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import { formatTime, TEXTS, titleOf, zoneName, type Language } from './texts.ts';
import { urgencyOf, type Urgency } from './urgency.ts';

export { summaryTitle } from './summary-title.ts';

/** What a message says of one alert, in the words of one language. Mails, push and simple programs say it each in their form. */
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
  /** Why it comes again, or that it was false; undefined for the first news. */
  readonly remark: string | undefined;
  /** What devices felt. */
  readonly proof: string | undefined;
  readonly began: string;
  readonly places: readonly ReachedPlace[];
  /** Of the alert in the console, or of the public page. */
  readonly url: string;
  /** Whoever hears it may look after it. */
  readonly canTake: boolean;
}

export interface NewsContext {
  readonly language: Language;
  readonly timeZone: string;
  /** Of the console. */
  readonly publicUrl: string;
  readonly kind: TransitionKind;
  readonly reason: SendReason;
}

export function describeNews(
  alert: RecipientAlert,
  { language, timeZone, publicUrl, kind, reason }: NewsContext,
): AlertNews {
  const texts = TEXTS[language];
  const isPublic = !isFullAlert(alert);
  const title = withoutControls(titleOf({ device: null, ...alert }, texts));
  const isFalse = kind === 'cancelled' || alert.state === 'cancelled';
  const news = {
    alert,
    kind,
    reason,
    title: isFalse ? insertAfterStatus(title, alert, texts.falseAlarm) : title,
    severity: texts.severities[alert.severity],
    remark: isFalse
      ? texts.takenBack
      : reason === 'escalation'
        ? texts.nobodyYet
        : reason === 'reminder'
          ? texts.goesOn
          : undefined,
    proof: isFalse ? undefined : proofOf(alert, language),
    began: formatTime(Date.parse(alert.began_at), timeZone, language),
    places: isFalse ? [] : findReachedPlaces(alert),
    url: isPublic ? `${publicUrl}/public` : `${publicUrl}/alerts/${alert.id}`,
    canTake: !isPublic,
  };
  const text = [`${news.severity}, ${news.began}.`, news.remark, news.proof].filter(Boolean).join('\n');
  return { ...news, text, urgency: urgencyOf(alert, { isEarthquake: alert.wave !== null, isStale: false }) };
}

/** That it is an exercise is said before anything else. */
function insertAfterStatus(title: string, { status }: RecipientAlert, word: string): string {
  const end = status === 'Actual' ? 0 : title.indexOf(': ') + 2;
  return `${title.slice(0, end)}${word}: ${title.slice(end)}`;
}

function proofOf(alert: RecipientAlert, language: Language): string | undefined {
  const { agreement } = alert;
  const strongest = isFullAlert(alert) ? alert.strongest : null;
  const texts = TEXTS[language];
  const number = new Intl.NumberFormat(language, { maximumSignificantDigits: 2 });
  const sentences = [
    agreement === null
      ? undefined
      : texts.agreed({
          ...{ votes: agreement.votes, listening: agreement.listening, km: number.format(agreement.within_m / 1000) },
          seconds:
            agreement.took_s === null
              ? undefined
              : new Intl.NumberFormat(language).format(Math.round(agreement.took_s)),
        }),
    strongest === null
      ? undefined
      : texts.strongest(strongest.device.name, `${number.format(strongest.value)}${unitOf(strongest.unit)}`),
  ].filter((sentence) => sentence !== undefined);
  return sentences.length === 0 ? undefined : withoutControls(sentences.join(' '));
}

const SHOWN_UNITS: Readonly<Record<string, string>> = { 'm/s2': 'm/s²', Cel: '°C', '%RH': '%' };
const unitOf = (unit: string | null): string => (unit === null ? '' : `\u00a0${SHOWN_UNITS[unit] ?? unit}`);

/** Names are written by people: a line break in one makes no line of a message. */
export const withoutControls = (text: string): string => text.replace(/\p{Cc}+/gu, ' ').trim();

/** `17:40:24  Oaxaca` */
export const describePlaces = (
  places: readonly ReachedPlace[],
  timeZone: string,
  language: Language,
): readonly string[] => places.map(({ name, atMs }) => `${formatTime(atMs, timeZone, language, false)}  ${name}`);

export const arrivalHead = ({ alert, places }: AlertNews, timeZone: string, language: Language): string => {
  const texts = TEXTS[language];
  const head = texts.arrives(zoneName(places[0]?.atMs ?? 0, timeZone));
  return alert.status === 'Actual' ? head : `${alert.status === 'Test' ? texts.test : texts.exercise}: ${head}`;
};
