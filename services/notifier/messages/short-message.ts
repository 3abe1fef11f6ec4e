import { markPurpose, wordWarning } from '../../../core/residents/wording.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { describePlace, type MessageTimeContext } from './describe-shaking.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatTime, joinNonEmpty, stripControlCharacters } from './format.ts';
import type { Marking } from './notice.ts';
import type { AffectedPlace, EarthquakeDetails } from './notification-details.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

/** An earthquake message for a lock screen or a speaker. */
export interface ShortMessage {
  readonly title: string;
  readonly text: string;
  /** For a warning: its parts, from which an SMS takes what fits. */
  readonly warning?: ShortWarning;
}

export interface ShortWarning {
  readonly place: string | undefined;
  /** The first line of the text, with another name for the place. */
  readonly wordLead: (place: string | undefined) => string;
  /** The rule's own instruction. */
  readonly instruction: string | undefined;
  /** When the advice to take cover is out of date, in Unix milliseconds. */
  readonly endsMs: number;
}

interface Content {
  readonly earthquake: EarthquakeDetails;
  readonly marking: Marking;
  readonly title: string;
  readonly remark: string | undefined;
  readonly disclaimer: string | undefined;
  readonly otherActive?: string | undefined;
}

export const PURPOSES = { Actual: 'actual', Drill: 'drill', Exercise: 'exercise', Test: 'test' } as const;

const isTooLate = ({ isWarnedLate, endsMs = Infinity }: AffectedPlace, nowMs: number): boolean =>
  isWarnedLate === true || endsMs < nowMs;

const ownOrAll = (places: readonly AffectedPlace[]): readonly AffectedPlace[] =>
  places.some(({ isOwn }) => isOwn) ? places.filter(({ isOwn }) => isOwn) : places;

/** Until when the recipient may be shaking; undefined without an origin. */
function recipientEndsMs({ places, ownShakingEndsMs }: EarthquakeDetails): number | undefined {
  const known = [ownShakingEndsMs, ...ownOrAll(places).map(({ endsMs }) => endsMs)].flatMap((ms) => ms ?? []);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** The recipient's own places or, without any, those that the message lists, with those still to be warned first. */
export function selectPlaces({ places }: EarthquakeDetails, nowMs: number): readonly AffectedPlace[] {
  return ownOrAll(places).toSorted((a, b) => Number(isTooLate(a, nowMs)) - Number(isTooLate(b, nowMs)));
}

export function wordShortWarning(
  { earthquake, marking, title, remark, disclaimer }: Content,
  { instruction, endsMs: latestEndMs }: Pick<ShortWarning, 'instruction' | 'endsMs'>,
  timing: MessageTimeContext,
): ShortMessage {
  const { language, timeZone, sentMs } = timing;
  const { magnitude, peakIntensity = Infinity, raisedMs } = earthquake;
  const [first, ...others] = selectPlaces(earthquake, sentMs);
  const endsMs = recipientEndsMs(earthquake) ?? latestEndMs;
  const word = (place: AffectedPlace | undefined) => {
    const intensity = place?.intensity ?? (peakIntensity < MIN_WARNING_INTENSITY ? peakIntensity : undefined);
    const warning = {
      ...{ purpose: PURPOSES[marking], isCancelled: false, magnitude, endsMs, arrivalMs: place?.arrivalMs },
      place: place?.name && stripControlCharacters(place.name),
      intensity: intensity === undefined ? undefined : intensityClass(intensity),
    };
    return wordWarning(warning, language, sentMs);
  };
  /** With a clock time, because the message may be read after its countdown has run out. */
  const wordLine = (place: AffectedPlace | undefined): string => {
    if (place !== undefined && isTooLate(place, sentMs)) return describePlace(place, true, timing) ?? '';
    const { body } = word(place);
    const clock = formatTime(place?.arrivalMs ?? raisedMs, timeZone, language);
    return place?.arrivalMs === undefined
      ? `${body} ${EARTHQUAKE_TEXTS[language].detectedAt(clock)}`
      : `${body.slice(0, -1)} (${clock}).`;
  };
  const source = magnitude === undefined ? title : `${title}, M${magnitude.toFixed(1)}`;
  const footer = `${source}. ${marking === 'Actual' ? disclaimer : NOTIFICATION_TEXTS[language].notRealAlert}`;
  return {
    title: word(first).title,
    text: joinNonEmpty([wordLine(first), instruction, remark, ...others.map(wordLine), footer], '\n'),
    warning: { place: first?.name, wordLead: (name) => wordLine(first && { ...first, name }), instruction, endsMs },
  };
}

/** What residents read when an earthquake is over: whether they can leave cover, and what to do next. */
export function wordClosing(
  { earthquake, marking, otherActive }: Pick<Content, 'earthquake' | 'marking' | 'otherActive'>,
  townInstructions: string,
  { language, sentMs }: MessageTimeContext,
): { readonly title: string; readonly nextSteps: readonly string[] } {
  const texts = EARTHQUAKE_TEXTS[language];
  const own = earthquake.places.find(({ isOwn }) => isOwn);
  // An operator can end an alert while its waves still travel.
  const hasPassed = otherActive === undefined && (recipientEndsMs(earthquake) ?? 0) <= sentMs;
  const where = own?.name === undefined ? undefined : texts.inPlace(stripControlCharacters(own.name));
  const title = marking !== 'Actual' ? texts.rehearsalOver : hasPassed ? texts.passed : texts.warningEnded;
  const isFelt = (own?.intensity ?? Infinity) >= MIN_WARNING_INTENSITY;
  const advice = marking !== 'Actual' ? [] : isFelt ? texts.nextSteps : [texts.aftershocks];
  return {
    title: markPurpose(joinNonEmpty([title, where], ' '), PURPOSES[marking], language),
    nextSteps: [...townInstructions.split('\n').map(stripControlCharacters).filter(Boolean), ...advice],
  };
}
