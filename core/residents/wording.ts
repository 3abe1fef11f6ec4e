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
  return { ...message, intensity: summaryLevel, warnedIntensity, isProvisional, magnitude, endsMs };
}

/** The class from which people are told to take cover. */
const FELT_CLASS = 3;

const en = {
  /** Below III, then III to X. */
  levels: ['little or no', 'weak', 'light', 'moderate', 'strong', 'very strong', 'severe', 'violent', 'extreme'],
  marks: { drill: 'DRILL', exercise: 'EXERCISE', test: 'TEST' },
  takeCover: 'Earthquake! Drop, cover and hold on',
  beReady: 'Earthquake! Be ready to take cover',
  rehearse: 'No earthquake. Drop, cover and hold on',
  stronger: 'Update: stronger shaking. Take cover',
  strongerNow: 'Update: stay covered',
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
  aftershocks: 'Aftershocks may follow.',
  nothingToDo: 'No action is needed.',
};

const es: typeof en = {
  levels: ['mínima o nula', 'débil', 'ligera', 'moderada', 'fuerte', 'muy fuerte', 'severa', 'violenta', 'extrema'],
  marks: { drill: 'SIMULACRO', exercise: 'EJERCICIO', test: 'PRUEBA' },
  takeCover: '¡Sismo! Agáchate, cúbrete y sujétate',
  beReady: '¡Sismo! Prepárate para protegerte',
  rehearse: 'No hay sismo. Agáchate, cúbrete y sujétate',
  stronger: 'Actualización: sacudida más fuerte. Protégete',
  strongerNow: 'Actualización: sigue a cubierto',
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

interface WarningText {
  readonly title: string;
  readonly body: string;
}

/** The action in the title; the shaking, the place and the seconds left at `nowMs` in the body. */
export function wordWarning(warning: LocalWarning, language: ResidentLanguage, nowMs: number): WarningText {
  const { title, body } = wordUnmarked(warning, language, nowMs);
  return { title: markPurpose(title, warning.purpose, language), body };
}

function wordUnmarked(warning: LocalWarning, language: ResidentLanguage, nowMs: number): WarningText {
  const texts = TEXTS[language];
  const { purpose, place, intensity, warnedIntensity, magnitude, official, arrivalMs, announce } = warning;
  const where = place === undefined ? '' : texts.where(localiseTownName(place, language));
  const isOver = warning.isCancelled || nowMs >= warning.endsMs;
  if (isOver && purpose !== 'actual') return { title: texts.pastRehearsal, body: texts.nothingToDo };
  if (warning.isCancelled) return { title: texts.cancelled, body: texts.withdrawn(where) };
  const level = intensity === undefined ? undefined : intensityWord(intensity, language);
  if (isOver) {
    const warned = warnedIntensity && texts.warnedOf(intensityWord(warnedIntensity, language));
    const estimate = warning.isProvisional === true ? texts.highest : texts.estimated;
    return {
      title: magnitude === undefined ? texts.past : `${texts.past} (${texts.magnitude(magnitude.toFixed(1))})`,
      body: joinSentences(
        level && estimate(level, where),
        warned,
        official && wordOfficial(official, language),
        texts.aftershocks,
      ),
    };
  }
  if (warning.isNews === true) {
    return {
      title: purpose === 'actual' ? texts.news : texts.newsRehearsal,
      body: joinSentences(level && texts.estimated(level, where), texts.arrived),
    };
  }
  // An early estimate grows with the rupture, so a low one is never worded as reassurance.
  const isLow = intensity !== undefined && intensity < FELT_CLASS;
  const claim = level === undefined || isLow ? texts.possible : texts.shaking(level);
  // Rounded down, so that a countdown never overstates the time left.
  const seconds = arrivalMs === undefined ? undefined : Math.floor((arrivalMs - nowMs) / 1000);
  const stage =
    arrivalMs === undefined || (seconds ?? 0) > 0 ? 'before' : stageAfterArrival(arrivalMs, warning.isLate, nowMs);
  const when = { before: seconds === undefined ? '' : texts.inSeconds(seconds), now: texts.now, shaking: '' }[stage];
  const isUpdate = announce === 'stronger' && level !== undefined && warning.isResumed !== true;
  // A late warning may have been only news so far, so its reader may not be under cover.
  const update = stage === 'before' || warning.isLate === true ? texts.stronger : texts.strongerNow;
  const lead =
    isUpdate && stage !== 'before'
      ? texts.raised(level, where)
      : `${claim.charAt(0).toUpperCase()}${claim.slice(1)}${where}${when}.`;
  return {
    title: purpose !== 'actual' ? texts.rehearse : isUpdate ? update : isLow ? texts.beReady : texts.takeCover,
    body: joinSentences(
      purpose === 'actual' && warning.isAfterDrill === true && texts.notDrill,
      lead,
      stage === 'shaking' && !isUpdate && texts.stay,
      announce === 'renewed' && texts.renewed,
    ),
  };
}

const joinSentences = (...sentences: readonly unknown[]): string => sentences.filter(Boolean).join(' ');
