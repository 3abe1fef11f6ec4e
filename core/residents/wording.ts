import {
  isOngoing,
  stageAfterArrival,
  type Announcement,
  type Loudness,
  type PlaceWarning,
} from '../place-warning/decide.ts';
import type { OfficialListing, WarningPurpose } from '../place-warning/earthquake.ts';
import { localiseTownName } from '../places/town-names.ts';

export const RESIDENT_LANGUAGES = ['en', 'es'] as const;
export type ResidentLanguage = (typeof RESIDENT_LANGUAGES)[number];

/** What a message says to one place. Times are Unix milliseconds by the server's clock. */
export interface LocalWarning {
  readonly purpose: WarningPurpose;
  readonly isCancelled: boolean;
  /** Undefined if the place has no name. */
  readonly place?: string | undefined;
  /** Intensity class, 1 to 10: that of the warning or, after `endsMs`, the estimated one. Undefined if it is unknown. */
  readonly intensity?: number | undefined;
  /** After `endsMs`: the class of the warning, if that was higher. */
  readonly warnedIntensity?: number | undefined;
  /** After `endsMs`: `intensity` is only the highest estimate so far. */
  readonly isProvisional?: boolean | undefined;
  /** After `endsMs`: the stations fell silent while the estimate was growing. */
  readonly isCutShort?: boolean | undefined;
  /** Worded only after `endsMs`. */
  readonly magnitude?: number | undefined;
  /** Takes the place of `magnitude`. */
  readonly official?: OfficialListing | undefined;
  /** End of the countdown; undefined while the earthquake is not located. */
  readonly arrivalMs?: number | undefined;
  /** The S wave had arrived before the warning. */
  readonly isLate?: boolean | undefined;
  /** It gives no order to take cover. */
  readonly isNews?: boolean | undefined;
  /** Its reader was told that it is over, and needs the whole order again. */
  readonly isResumed?: boolean | undefined;
  /** A real order then says that it is none. */
  readonly isAfterDrill?: boolean | undefined;
  /** After this, the advice to take cover is out of date. */
  readonly endsMs: number;
  /** Absent in pushes of release 0.4.0. */
  readonly announce?: Announcement | undefined;
  readonly loudness?: Loudness | undefined;
}

export function toLocalWarning(warning: PlaceWarning, place?: string, official?: OfficialListing): LocalWarning {
  const { purpose, level, summaryLevel, magnitude, deadlineMs, withdrawnMs, announce, loudness } = warning;
  const message = { purpose, isCancelled: withdrawnMs !== undefined, place, announce, loudness };
  const endsMs = Math.floor(warning.endsMs);
  if (message.isCancelled) return { ...message, endsMs };
  if (isOngoing(warning)) {
    const arrivalMs = deadlineMs && Math.floor(deadlineMs);
    return {
      ...message,
      intensity: level,
      arrivalMs,
      isLate: warning.isLate || undefined,
      isNews: warning.isNews || undefined,
      isResumed: warning.isResumed || undefined,
      endsMs,
    };
  }
  // The page corrects the estimate by the official earthquake, so a message would contradict it.
  if (official !== undefined) return { ...message, warnedIntensity: level, official, endsMs };
  const warnedIntensity = (level ?? 0) > (summaryLevel ?? Infinity) ? level : undefined;
  const isProvisional = !warning.isFinal || undefined;
  const isCutShort = warning.isCutShort || undefined;
  return { ...message, intensity: summaryLevel, warnedIntensity, isProvisional, isCutShort, magnitude, endsMs };
}

/** The class from which people are told to take cover. */
const FELT_CLASS = 3;

const en = {
  /** Below III, then III to X. */
  levels: ['little or no', 'weak', 'light', 'moderate', 'strong', 'very strong', 'severe', 'violent', 'extreme'],
  marks: { drill: 'DRILL', exercise: 'EXERCISE', test: 'TEST' },
  instructions: {
    takeCover: 'Earthquake! Drop, cover and hold on',
    beReady: 'Earthquake! Be ready to take cover',
    rehearse: 'No earthquake. Drop, cover and hold on',
    stronger: 'Update: stronger shaking. Take cover',
    stayCovered: 'Update: stay covered',
  },
  renewed: 'The cancelled warning applies again.',
  raised: (level: string, where: string) => `The estimate${where} has risen to ${level} shaking.`,
  stay: 'Stay covered until it stops.',
  warnedOf: (level: string) => `The warning was for ${level} shaking.`,
  past: 'There was an earthquake',
  magnitude: (magnitude: string) => `estimated M${magnitude}`,
  official: 'Official:',
  notDrill: 'This is not a drill.',
  news: 'Earthquake detected',
  newsRehearsal: 'No earthquake',
  arrived: 'The waves have probably arrived already. Take cover if the shaking gets stronger.',
  pastRehearsal: 'Over. No earthquake',
  cancelled: 'Earthquake warning cancelled',
  withdrawn: (where: string) => `The warning${where} was withdrawn.`,
  where: (place: string) => ` in ${place}`,
  shaking: (level: string) => `${level} shaking`,
  possible: 'Shaking possible',
  inSeconds: (seconds: number) => ` in ${seconds} s`,
  now: ' now',
  estimated: (level: string, where: string) => `Estimated${where}: ${level} shaking.`,
  highest: (level: string, where: string) => `Highest estimate${where}: ${level} shaking.`,
  cutShort: 'The sensors stopped reporting during the earthquake, so it may have been stronger.',
  aftershocks: 'Aftershocks may follow.',
  nothingToDo: 'No action is needed.',
};

const es: typeof en = {
  levels: ['mínima o nula', 'débil', 'ligera', 'moderada', 'fuerte', 'muy fuerte', 'severa', 'violenta', 'extrema'],
  marks: { drill: 'SIMULACRO', exercise: 'EJERCICIO', test: 'PRUEBA' },
  instructions: {
    takeCover: '¡Sismo! Agáchate, cúbrete y sujétate',
    beReady: '¡Sismo! Prepárate para protegerte',
    rehearse: 'No hay sismo. Agáchate, cúbrete y sujétate',
    stronger: 'Actualización: sacudida más fuerte. Protégete',
    stayCovered: 'Actualización: sigue a cubierto',
  },
  renewed: 'El aviso cancelado vuelve a estar vigente.',
  raised: (level, where) => `La estimación${where} subió a sacudida ${level}.`,
  stay: 'Protégete hasta que deje de temblar.',
  warnedOf: (level) => `El aviso fue de sacudida ${level}.`,
  past: 'Ocurrió un sismo',
  magnitude: (magnitude) => `magnitud estimada ${magnitude}`,
  official: 'Dato oficial:',
  notDrill: 'Esto no es un simulacro.',
  news: 'Sismo detectado',
  newsRehearsal: 'No hay sismo',
  arrived: 'Es probable que las ondas ya hayan llegado. Protégete si tiembla más fuerte.',
  pastRehearsal: 'Terminó. No hay sismo',
  cancelled: 'Aviso de sismo cancelado',
  withdrawn: (where) => `Se retiró el aviso${where}.`,
  where: (place) => ` en ${place}`,
  shaking: (level) => `sacudida ${level}`,
  possible: 'Posible sacudida',
  inSeconds: (seconds) => ` en ${seconds} s`,
  now: ' ahora',
  estimated: (level, where) => `Se estima una sacudida ${level}${where}.`,
  highest: (level, where) => `Estimación más alta${where}: sacudida ${level}.`,
  cutShort: 'Los sensores dejaron de transmitir durante el sismo, así que pudo ser más fuerte.',
  aftershocks: 'Puede haber réplicas.',
  nothingToDo: 'No hace falta hacer nada.',
};

const TEXTS = { en, es };

/** The lower-case adjective for "shaking" or "sacudida", such as `strong` or `fuerte` for class 6. */
export function intensityWord(intensityClass: number, language: ResidentLanguage): string {
  const { levels } = TEXTS[language];
  return levels[Math.min(levels.length - 1, Math.max(0, intensityClass - FELT_CLASS + 1))] ?? '';
}

/** Puts `DRILL: ` or the like before a title, unless the earthquake is real. */
export const markPurpose = (title: string, purpose: WarningPurpose, language: ResidentLanguage): string =>
  purpose === 'actual' ? title : `${TEXTS[language].marks[purpose]}: ${title}`;

export const nameOfficial = ({ magnitude, region }: OfficialListing): string =>
  [`M${magnitude.toFixed(1)}`, region].filter(Boolean).join(', ');

export const wordOfficial = (official: OfficialListing, language: ResidentLanguage): string =>
  `${TEXTS[language].official} ${nameOfficial(official)}.`;

/** What stands in for the order to take cover in a warning that is only news. */
export const wordNewsAdvice = (language: ResidentLanguage): string => TEXTS[language].arrived;

export const wordCutShort = (language: ResidentLanguage): string => TEXTS[language].cutShort;

interface WarningText {
  readonly title: string;
  readonly body: string;
}

/** The action in the title; the shaking, the place and the seconds left at `nowMs` in the body. */
export function wordWarning(warning: LocalWarning, language: ResidentLanguage, nowMs: number): WarningText {
  const { title, body } = wordUnmarked(warning, language, nowMs);
  return { title: markPurpose(title, warning.purpose, language), body };
}

/** What kind of message it is at the time of wording. */
type Situation = 'rehearsalOver' | 'cancelled' | 'over' | 'news' | 'order';
/** What an order tells its reader to do. */
type Instruction = keyof typeof en.instructions;
/** Where the S wave is. */
type Timing = 'unlocated' | 'coming' | 'now' | 'shaking';

function situationOf({ purpose, isCancelled, isNews, endsMs }: LocalWarning, nowMs: number): Situation {
  const hasEnded = isCancelled || nowMs >= endsMs;
  if (hasEnded && purpose !== 'actual') return 'rehearsalOver';
  if (isCancelled) return 'cancelled';
  if (hasEnded) return 'over';
  return isNews === true ? 'news' : 'order';
}

/** Rounded down, so that a countdown never overstates the time left. */
const secondsLeft = (arrivalMs: number, nowMs: number): number => Math.floor((arrivalMs - nowMs) / 1000);

function timingOf({ arrivalMs, isLate }: LocalWarning, nowMs: number): Timing {
  if (arrivalMs === undefined) return 'unlocated';
  return secondsLeft(arrivalMs, nowMs) > 0 ? 'coming' : stageAfterArrival(arrivalMs, isLate, nowMs);
}

const hasArrived = (timing: Timing): boolean => timing === 'now' || timing === 'shaking';

/** A reader who was told that it is over gets the whole order again, and not an update. */
const isUpdate = ({ announce, intensity, isResumed }: LocalWarning): boolean =>
  announce === 'stronger' && intensity !== undefined && isResumed !== true;

const isUnfelt = ({ intensity }: LocalWarning): boolean => intensity !== undefined && intensity < FELT_CLASS;

function instructionOf(warning: LocalWarning, timing: Timing): Instruction {
  if (warning.purpose !== 'actual') return 'rehearse';
  if (!isUpdate(warning)) return isUnfelt(warning) ? 'beReady' : 'takeCover';
  // A late warning may have been only news so far, so its reader may not be under cover.
  const isUnderCover = hasArrived(timing) && warning.isLate !== true;
  return isUnderCover ? 'stayCovered' : 'stronger';
}

/** The parts that every situation's text is made of, in the reader's language. */
interface Words {
  readonly language: ResidentLanguage;
  readonly texts: typeof en;
  /** Such as ` in Puebla`; empty if the place has no name. */
  readonly where: string;
  /** Such as `strong`; undefined if the intensity is unknown. */
  readonly level: string | undefined;
}

function wordUnmarked(warning: LocalWarning, language: ResidentLanguage, nowMs: number): WarningText {
  const { purpose, place, intensity } = warning;
  const texts = TEXTS[language];
  const where = place === undefined ? '' : texts.where(localiseTownName(place, language));
  const level = intensity === undefined ? undefined : intensityWord(intensity, language);
  const words = { language, texts, where, level };
  switch (situationOf(warning, nowMs)) {
    case 'rehearsalOver':
      return { title: texts.pastRehearsal, body: texts.nothingToDo };
    case 'cancelled':
      return { title: texts.cancelled, body: texts.withdrawn(where) };
    case 'over':
      return wordSummary(warning, words);
    case 'news':
      return {
        title: purpose === 'actual' ? texts.news : texts.newsRehearsal,
        body: joinSentences(level && texts.estimated(level, where), texts.arrived),
      };
    case 'order':
      return wordOrder(warning, words, nowMs);
  }
}

function wordSummary(warning: LocalWarning, { language, texts, where, level }: Words): WarningText {
  const { warnedIntensity, magnitude, official } = warning;
  const estimate = warning.isProvisional === true ? texts.highest : texts.estimated;
  return {
    title: magnitude === undefined ? texts.past : `${texts.past} (${texts.magnitude(magnitude.toFixed(1))})`,
    body: joinSentences(
      level && estimate(level, where),
      warning.isCutShort === true && texts.cutShort,
      warnedIntensity && texts.warnedOf(intensityWord(warnedIntensity, language)),
      official && wordOfficial(official, language),
      texts.aftershocks,
    ),
  };
}

function wordOrder(warning: LocalWarning, words: Words, nowMs: number): WarningText {
  const { texts, where, level } = words;
  const timing = timingOf(warning, nowMs);
  const isRiseDuringShaking = isUpdate(warning) && hasArrived(timing) && level !== undefined;
  return {
    title: texts.instructions[instructionOf(warning, timing)],
    body: joinSentences(
      warning.purpose === 'actual' && warning.isAfterDrill === true && texts.notDrill,
      isRiseDuringShaking ? texts.raised(level, where) : wordExpectation(warning, words, nowMs),
      timing === 'shaking' && !isUpdate(warning) && texts.stay,
      warning.announce === 'renewed' && texts.renewed,
    ),
  };
}

/** Such as `Strong shaking in Puebla in 12 s.` */
function wordExpectation(warning: LocalWarning, { texts, where, level }: Words, nowMs: number): string {
  // An early estimate grows with the rupture, so a low one is never worded as reassurance.
  const claim = level === undefined || isUnfelt(warning) ? texts.possible : texts.shaking(level);
  const when: Record<Timing, string> = {
    unlocated: '',
    coming: texts.inSeconds(secondsLeft(warning.arrivalMs ?? nowMs, nowMs)),
    now: texts.now,
    shaking: '',
  };
  return `${claim.charAt(0).toUpperCase()}${claim.slice(1)}${where}${when[timingOf(warning, nowMs)]}.`;
}

const joinSentences = (...sentences: readonly unknown[]): string => sentences.filter(Boolean).join(' ');
