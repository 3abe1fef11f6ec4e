import type { Excursion } from '../../../contracts/api/alerts.ts';
import { BOOLEAN_WORDS, wordForBoolean } from '../../../core/text/boolean-words.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { hasRecovered } from './describe-state.ts';
import type { AlertEndDetails } from './notification-details.ts';
import type { Language } from './texts.ts';

/** The limit that "is true" and "is false" are stored as. */
const BOOLEAN_LIMIT = 0.5;

/** Evidence has a boolean as 0 or 1, so without the stored readings only the form of the rule identifies one. */
export function isBooleanExcursion({ measure, unit, threshold, value, peak }: Excursion): boolean {
  if (measure !== 'value') return measure === 'boolean';
  const isOnOrOff = (value === 0 || value === 1) && (peak === null || peak.value === value);
  return isOnOrOff && unit === null && threshold === BOOLEAN_LIMIT;
}

/** `Cold room reports door: open.` */
export function describeBoolean(
  device: string,
  excursion: Excursion,
  end: AlertEndDetails | undefined,
  language: Language,
): string {
  const texts = ALERT_TEXTS[language].booleans;
  const [metric, value] = [excursion.metric ?? '', excursion.value === 1];
  const word = wordForBoolean(value, metric, BOOLEAN_WORDS[language]);
  if (end !== undefined && hasRecovered(end)) {
    return texts.resolved(device, metric, word, wordForBoolean(!value, metric, BOOLEAN_WORDS[language]));
  }
  // Avoids "smoke: smoke".
  return texts[end === undefined ? 'active' : 'ended'](device, word === metric ? word : `${metric}: ${word}`);
}
