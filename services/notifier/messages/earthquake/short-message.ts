import { isOngoing } from '../../../../core/place-warning/decide.ts';
import { markPurpose, toLocalWarning, wordNewsAdvice, wordWarning } from '../../../../core/residents/wording.ts';
import { MIN_WARNING_INTENSITY } from '../../../../core/seismology/intensity.ts';
import type { ShortMessage, ShortWarning } from '../content-slots.ts';
import { describeOutcome, describeWarning, isPast, type SendTime } from './describe-shaking.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatTime, joinNonEmpty, stripControlCharacters } from '../format.ts';
import type { AffectedPlace, EarthquakeDetails } from './details.ts';
import { NOTIFICATION_TEXTS, type Language } from '../texts.ts';

interface Content {
  readonly earthquake: EarthquakeDetails;
  readonly title: string;
  readonly remark: string | undefined;
  readonly disclaimer?: string;
  readonly otherActive?: string | undefined;
}

interface ShortOptions extends Pick<ShortWarning, 'instruction'> {
  /** The class has risen in the recipient's strongest place. */
  readonly isRise: boolean;
}

const isTooLate = ({ warning, isOwn }: AffectedPlace): boolean =>
  warning.isLate || !isOngoing(warning) || (!isOwn && warning.phase === 'shaking');

/** The recipient's own places or, without any, those that the message lists, with those still to be warned first. */
export const selectPlaces = ({ places }: EarthquakeDetails): readonly AffectedPlace[] =>
  places.filter(({ isOwn }) => isOwn === places[0]?.isOwn).sort((a, b) => Number(isTooLate(a)) - Number(isTooLate(b)));

export function wordShortWarning(
  { earthquake, title, remark, disclaimer }: Content,
  { instruction, isRise }: ShortOptions,
  timing: SendTime,
): ShortMessage {
  const { language, timeZone, sentMs } = timing;
  const { warning: overall, raisedMs, isFirst } = earthquake;
  const [first, ...others] = selectPlaces(earthquake);
  const word = (place: AffectedPlace | undefined, name: string | undefined, isUpdate: boolean) => {
    const { warning = overall } = place ?? {};
    const local = toLocalWarning(warning, name && stripControlCharacters(name), earthquake.official);
    const firstAnnouncement = isFirst && place === first ? local.announce : undefined;
    const message = {
      ...local,
      // The peak intensity is nobody's own, unless it is too low to take cover.
      intensity: place || warning.level === undefined ? (local.intensity ?? warning.estimatedLevel) : undefined,
      warnedIntensity: isFirst || !place ? undefined : local.warnedIntensity,
      announce: isUpdate ? ('stronger' as const) : firstAnnouncement,
    };
    return wordWarning(message, language, sentMs);
  };
  /** With a clock time, because the message may be read after its countdown has run out. */
  const wordLine = (place: AffectedPlace | undefined, name: string | undefined): string => {
    const { warning = overall } = place ?? {};
    const hasRisen = isRise && !warning.isNews && place?.isOwn === true && place === earthquake.places[0];
    const isDated = isPast(warning, timing);
    if (place && place !== first && !isOngoing(warning)) return describeOutcome(place, earthquake, timing) ?? '';
    if (place && isOngoing(warning) && (place === first ? warning.isLate && !hasRisen : isDated))
      return describeWarning({ ...place, name }, timing);
    const { body } = word(place, name, hasRisen);
    const clock = (atMs: number): string => formatTime(atMs, timeZone, language);
    const endsWithArrival = !isDated && !(hasRisen && warning.phase === 'now') && warning.announce !== 'renewed';
    return warning.deadlineMs !== undefined && endsWithArrival
      ? `${body.slice(0, -1)} (${clock(warning.deadlineMs)}).`
      : `${body} ${EARTHQUAKE_TEXTS[language].detectedAt(clock(raisedMs))}`;
  };
  const wordLead = (name: string | undefined): string => wordLine(first, name);
  const lines = others.map((place) => wordLine(place, place.name));
  const footer = `${title}. ${overall.purpose === 'actual' ? disclaimer : NOTIFICATION_TEXTS[language].notRealAlert}`;
  const newsAdvice = overall.isNews ? wordNewsAdvice(language) : undefined;
  const advice = isOngoing(overall) ? (instruction ?? newsAdvice) : undefined;
  return {
    title: word(first, undefined, isRise).title,
    text: joinNonEmpty([wordLead(first?.name), advice, remark, ...lines, footer], '\n'),
    warning: { place: first?.name, wordLead, instruction: advice, endsMs: overall.endsMs },
  };
}

/** What residents read when an earthquake's alert has ended: whether they can leave cover, and what to do next. */
export function wordClosing(
  { earthquake: { warning, places }, otherActive }: Pick<Content, 'earthquake' | 'otherActive'>,
  townInstructions: string,
  language: Language,
): { readonly title: string; readonly nextSteps: readonly string[] } {
  const texts = EARTHQUAKE_TEXTS[language];
  const instructions = townInstructions.split('\n').map(stripControlCharacters).filter(Boolean);
  if (warning.purpose !== 'actual')
    return { title: markPurpose(texts.rehearsalOver, warning.purpose, language), nextSteps: instructions };
  const own = places.find(({ isOwn }) => isOwn);
  const where = own?.name === undefined ? undefined : texts.inPlace(stripControlCharacters(own.name));
  const isFelt = warning.isCutShort || (own?.warning.estimatedLevel ?? Infinity) >= MIN_WARNING_INTENSITY;
  const steps = [...instructions, ...(isFelt ? texts.nextSteps : [texts.aftershocks])];
  const word = (title: string, condition?: string) => ({
    title: joinNonEmpty([title, where], ' '),
    nextSteps: condition === undefined ? steps : [condition, ...steps],
  });
  // This can be the newest message during another earthquake's strongest shaking, so its title must not play that down.
  if (otherActive !== undefined)
    return word(texts.stayCovered, isOngoing(warning) ? texts.afterShaking : texts.coverFirst);
  // Detection can end an alert before the seismic waves have passed this place.
  return isOngoing(warning) ? word(texts.stillPossible, texts.afterShaking) : word(texts.passed);
}
