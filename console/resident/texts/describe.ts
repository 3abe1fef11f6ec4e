import type { PublicAlert } from '../../../contracts/api/public.ts';
import { intensityWord, markPurpose } from '../../../core/residents/wording.ts';
import { language, texts } from '../state/choices.ts';
import { settledMagnitude, type LocalEarthquake } from '../state/earthquakes.ts';

export const describeLevel = (intensityClass: number): string => intensityWord(intensityClass, language.value);

/** Such as "M7.0 near Ometepec". A drill has neither magnitude nor place, which could be taken for real. */
export function nameEarthquake(earthquake: LocalEarthquake, details: PublicAlert | undefined, nowMs: number): string {
  const [{ purpose }, magnitude] = [earthquake, settledMagnitude(earthquake, nowMs)];
  const { quake, warning } = texts.value;
  if (purpose === 'drill') return quake.drill;
  const noun = earthquake.withdrawnMs === undefined ? quake.noun : quake.warningNoun;
  const size = magnitude === undefined ? noun : `M${magnitude.toFixed(1)}`;
  return markPurpose(details?.near ? `${size} ${warning.near(details.near.name)}` : size, purpose, language.value);
}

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
