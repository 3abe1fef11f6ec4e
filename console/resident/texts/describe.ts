import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { intensityWord, markPurpose, nameOfficial, wordCutShort } from '../../../core/residents/wording.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import type { OfficialEarthquake } from '../../../core/track-record/entry.ts';
import type { PlaceSummary } from '../../../core/track-record/place-summary.ts';
import { language, place, texts } from '../state/choices.ts';
import { isFeltAt } from '../state/official.ts';

export const describeLevel = (intensityClass: number): string => intensityWord(intensityClass, language.value);

/** Classes I and II share their words, and get no numeral, which would change while the words stay. */
export const withNumeral = (words: string, level: number): string =>
  level < MIN_WARNING_INTENSITY ? words : `${words} (${intensityToRomanNumeral(level)})`;

/** Such as "Light shaking (IV) estimated in Puebla." */
export function describeShaking(level: number, basis: PlaceSummary['basis']): string {
  const t = texts.value.quake;
  return t[basis](withNumeral(t.shaking(describeLevel(level)), level), place.value?.name);
}

/** Why a summary is not final. */
export const describeProvisional = ({ isCutShort }: LocalEarthquake): string =>
  isCutShort ? wordCutShort(language.value) : texts.value.quake.highest;

/** The shaking and the advice for an earthquake that is still under way, but does not fill the screen. */
export function describeInProgress({
  level,
  estimatedLevel,
  exposure,
  phase,
}: LocalEarthquake): readonly [string, string] {
  const { quake, warning } = texts.value;
  const highest = level ?? estimatedLevel;
  if (highest === undefined) return [quake.unknown(place.value?.name), quake.mayGrow];
  if (exposure.isSurelyLate || phase === 'shaking') return [describeShaking(highest, 'estimated'), quake.arrived];
  return [`${warning.expected(describeLevel(highest), place.value?.name)}.`, quake.mayGrow];
}

/** Such as "M7.0 near Ometepec". A drill has neither magnitude nor place, which could be taken for real. */
export function nameEarthquake(earthquake: LocalEarthquake, details: PublicAlert | undefined): string {
  const { purpose, magnitude } = earthquake;
  const { quake, warning } = texts.value;
  if (purpose === 'drill') return quake.drill;
  if (details?.official) return markPurpose(nameOfficial(details.official), purpose, language.value);
  const noun = earthquake.withdrawnMs === undefined ? quake.noun : quake.warningNoun;
  const size = magnitude === undefined ? noun : `M${magnitude.toFixed(1)}`;
  return markPurpose(details?.near ? `${size} ${warning.near(details.near.name)}` : size, purpose, language.value);
}

/** The official magnitude with its source, and whether the resident's place felt the earthquake without a warning. */
export function describeOfficialAt(official: OfficialEarthquake, wasWarned: boolean): string {
  const t = texts.value.quake;
  const isMissed = !wasWarned && place.value !== undefined && isFeltAt(official, place.value);
  return `${t.official(official.magnitude.toFixed(1), official.source)}${isMissed ? ` ${t.feltUnwarned}` : ''}`;
}

export const nameUnwarned = (official: OfficialEarthquake, nowMs: number): string =>
  `${nameOfficial(official)}, ${describeTime(Date.parse(official.time), nowMs)}`;

/** The age within a day, and the date after that. */
export function describeTime(atMs: number, nowMs: number): string {
  const { ago, justNow } = texts.value.quake;
  const minutes = Math.floor((nowMs - atMs) / 60_000);
  if (minutes < 1) return justNow;
  if (minutes < 24 * 60) return ago(minutes < 60 ? `${minutes}\u00a0min` : `${Math.floor(minutes / 60)}\u00a0h`);
  return formatDate(atMs);
}

export const formatDate = (atMs: number): string =>
  new Date(atMs).toLocaleString({ en: 'en-GB', es: 'es-MX' }[language.value], {
    dateStyle: 'medium',
    timeStyle: 'short',
  });
