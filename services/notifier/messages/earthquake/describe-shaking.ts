import { isOngoing, stageAfterArrival, type PlaceWarning } from '../../../../core/place-warning/decide.ts';
import { intensityWord, wordCutShort, wordOfficial } from '../../../../core/residents/wording.ts';
import { intensityClass, intensityToRomanNumeral } from '../../../../core/seismology/intensity.ts';
import type { EarthquakeDetails, AffectedPlace } from './details.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatTime, joinNonEmpty, stripControlCharacters, type LanguageAndTimeZone } from '../format.ts';
import type { Language } from '../texts.ts';

export interface SendTime extends LanguageAndTimeZone {
  /** Send time, in Unix milliseconds. */
  readonly sentMs: number;
}

export interface MessageTimeContext extends SendTime {
  /** Adds the clock time to a countdown, for a message that may be read late. */
  readonly withClock?: boolean;
  /** An escalation or reminder. It dates an arrival that is past, because "now" would read as a second earthquake. */
  readonly isFollowUp?: boolean;
}

/** `M6.8 (estimated, 6.4 to 7.1). Light shaking expected in Puebla in 40 s.`, then a line for each further place. */
export function formatWarningLines(earthquake: EarthquakeDetails, timing: MessageTimeContext): readonly string[] {
  const texts = EARTHQUAKE_TEXTS[timing.language];
  const pending = earthquake.isLocated ? texts.magnitudePending : texts.notLocated;
  const size = earthquake.isForResidents === true ? undefined : (describeSize(earthquake, timing.language) ?? pending);
  const [first, ...others] = earthquake.places.map((place) => describeWarning(place, timing));
  return [joinNonEmpty([size, first], ' '), ...others];
}

/** The same without any times, for an alert that has ended or is stale. */
export function formatOutcomeLines(earthquake: EarthquakeDetails, timing: MessageTimeContext): readonly string[] {
  const texts = EARTHQUAKE_TEXTS[timing.language];
  const { magnitude } = earthquake.warning;
  const reliable = magnitude === undefined ? undefined : texts.magnitude(magnitude.toFixed(1));
  const size =
    earthquake.isForResidents === true ? reliable : (describeSize(earthquake, timing.language) ?? texts.noMagnitude);
  const [first, ...others] = earthquake.places.flatMap((place) => describeOutcome(place, earthquake, timing) ?? []);
  const official = earthquake.isForResidents === true ? earthquake.official : undefined;
  const source = official === undefined ? [earthquake.source, size] : [wordOfficial(official, timing.language)];
  const doubt = earthquake.warning.isCutShort && official === undefined ? wordCutShort(timing.language) : undefined;
  return [joinNonEmpty([...source, first, doubt], ' '), ...others];
}

/**
 * `M6.8 (6.4 to 7.1), light shaking expected in Puebla`, for a subject line. Empty while neither is known. The recipient's own place
 * comes first.
 */
export function summariseShaking(earthquake: EarthquakeDetails, timing: MessageTimeContext): string {
  const { magnitude, isForResidents, places } = earthquake;
  const claim = places[0] && claimOf(places[0], timing);
  const range = formatRange(earthquake, timing.language);
  const size =
    magnitude === undefined || isForResidents === true
      ? undefined
      : joinNonEmpty([`M${magnitude.toFixed(1)}`, range && `(${range})`], ' ');
  return joinNonEmpty([size, claim && claim.charAt(0).toLowerCase() + claim.slice(1)], ', ');
}

const formatRange = ({ magnitudeRange: range }: EarthquakeDetails, language: Language): string | undefined =>
  range && EARTHQUAKE_TEXTS[language].range(range.low.toFixed(1), range.high.toFixed(1));

/** Undefined while an estimate has no magnitude. */
function describeSize(earthquake: EarthquakeDetails, language: Language): string | undefined {
  const { magnitude, isEstimated } = earthquake;
  const texts = EARTHQUAKE_TEXTS[language];
  if (magnitude !== undefined) return texts.magnitude(magnitude.toFixed(1), formatRange(earthquake, language));
  return isEstimated ? undefined : texts.notEstimated;
}

/** Whether a message dates the shaking instead of saying "now". It never claims that the shaking has ended. */
export const isPast = (
  { deadlineMs, isLate }: PlaceWarning,
  { sentMs, isFollowUp = false }: MessageTimeContext,
): boolean =>
  deadlineMs !== undefined &&
  (isFollowUp ? deadlineMs < sentMs : stageAfterArrival(deadlineMs, isLate, sentMs) === 'shaking');

export function describeWarning(place: AffectedPlace, timing: MessageTimeContext): string {
  const { warning } = place;
  const arrival = warning.deadlineMs && describeArrival(warning.deadlineMs, warning, timing);
  const when = arrival && warning.isLate ? EARTHQUAKE_TEXTS[timing.language].beforeWarning(arrival) : arrival;
  return toSentence(claimOf(place, timing), when || undefined);
}

/** The final estimate and, if the recipient was warned of more, that too. A warning that still runs keeps its level. */
export function describeOutcome(
  place: AffectedPlace,
  { isFirst }: EarthquakeDetails,
  timing: MessageTimeContext,
): string | undefined {
  const { name, warning } = place;
  const { level = 0 } = warning;
  const estimatedLevel = warning.isCutShort ? warning.summaryLevel : warning.estimatedLevel;
  if (isOngoing(warning)) return toSentence(claimOf(place, timing));
  if (estimatedLevel === undefined) return undefined;
  const { language } = timing;
  const texts = EARTHQUAKE_TEXTS[language];
  const shaking = (each: number): string => texts.shaking(intensityWord(each, language));
  const estimate = toSentence(texts.estimated(shaking(estimatedLevel), whereOf(name, language)));
  return isFirst || level <= estimatedLevel ? estimate : `${estimate} ${texts.warnedOf(shaking(level))}`;
}

const whereOf = (name: string | undefined, language: Language): string =>
  EARTHQUAKE_TEXTS[language].inPlace(name && stripControlCharacters(name));

/** An early estimate grows with the rupture, so a place is not told that it is spared before its waves have passed. */
function claimOf({ name, warning }: AffectedPlace, timing: MessageTimeContext): string {
  const { language, sentMs } = timing;
  const texts = EARTHQUAKE_TEXTS[language];
  const isOver = sentMs >= warning.endsMs;
  const level = warning.level ?? (isOver ? warning.estimatedLevel : undefined);
  if (level === undefined) return texts.possible(whereOf(name, language));
  const shaking = texts.shaking(intensityWord(level, language));
  return texts[isOver || isPast(warning, timing) ? 'estimated' : 'expected'](shaking, whereOf(name, language));
}

function describeArrival(arrivalMs: number, warning: PlaceWarning, timing: MessageTimeContext): string {
  const { language, timeZone, sentMs, withClock = false } = timing;
  const texts = EARTHQUAKE_TEXTS[language];
  const clock = (): string => formatTime(arrivalMs, timeZone, language);
  // Rounded down, so that a countdown never overstates the time left.
  const seconds = Math.floor((arrivalMs - sentMs) / 1000);
  if (isPast(warning, timing)) return texts.from(clock());
  if (seconds < 1) return withClock ? `${texts.now} (${texts.from(clock())})` : texts.now;
  return withClock ? `${texts.inSeconds(seconds)} (${texts.at(clock())})` : texts.inSeconds(seconds);
}

/** @param classes the intensity classes that the map has rings for */
export function describeMap(classes: readonly number[], hasEpicentre: boolean, language: Language) {
  const texts = EARTHQUAKE_TEXTS[language];
  const levels = classes.map((each) => `${intensityToRomanNumeral(each)} ${intensityLabel(each, language)}`).join(', ');
  const caption = joinNonEmpty([levels && texts.mapRings(levels), hasEpicentre ? texts.mapEpicentre : undefined], ' ');
  return { alt: texts.mapAlt, caption };
}

export const intensityLabel = (intensity: number, language: Language): string =>
  intensityWord(intensityClass(intensity), language);

function toSentence(claim: string, when?: string): string {
  return `${claim.charAt(0).toUpperCase()}${joinNonEmpty([claim.slice(1), when], ' ')}.`;
}
