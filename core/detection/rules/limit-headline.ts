import { metricTitleOf } from '../../text/metric-title.ts';
import { STATE_WORDS, wordState } from '../../text/state-words.ts';
import { ANY_METRIC } from './rule-parts.ts';

const HEADLINES = {
  en: (label: string, thing: string) => ({
    high: `${label} too high`,
    low: `${label} too low`,
    range: `${label} out of range`,
    state: `${thing} alarm`,
    exempt: `${label}: no limit`,
    offline: 'Sensor silent',
    offlineExempt: 'No alert when offline',
  }),
  es: (label: string, thing: string) => ({
    high: `${label} por encima del límite`,
    low: `${label} por debajo del límite`,
    range: `${label} fuera de rango`,
    state: `${thing}: alarma`,
    exempt: `${label}: sin límite`,
    offline: 'Sensor sin datos',
    offlineExempt: 'Sin alerta por desconexión',
  }),
};
export type HeadlineLanguage = keyof typeof HEADLINES;
const LANGUAGES = Object.keys(HEADLINES) as HeadlineLanguage[];

/** A state's title names the pump of `pump_running`, because "Pump running alarm" misleads if it has stopped. */
function headlinesOf(metric: string, language: HeadlineLanguage) {
  const thing = wordState(true, metric, STATE_WORDS.en)?.thing ?? '';
  return HEADLINES[language](metricTitleOf(metric, language), metricTitleOf(thing === '' ? metric : thing, language));
}

interface Condition {
  readonly metric: string;
  readonly above?: number | undefined;
  readonly below?: number | undefined;
  readonly exempt?: boolean | undefined;
}

function kindOf({ metric, above, below, exempt }: Condition): keyof ReturnType<typeof HEADLINES.en> {
  if (metric === ANY_METRIC) return exempt === true ? 'offlineExempt' : 'offline';
  if (exempt === true) return 'exempt';
  if (above === undefined) return below === undefined ? 'state' : 'low';
  return below === undefined ? 'high' : 'range';
}

/** A title that somebody chose is inherited. One that was made here may name the wrong side, so only its language is. */
export function limitHeadlineOf(
  condition: Condition,
  inherited: string | undefined,
  language: HeadlineLanguage,
): string {
  const kind = kindOf(condition);
  if (inherited === undefined || condition.exempt === true) return headlinesOf(condition.metric, language)[kind];
  const made = LANGUAGES.map((each) => headlinesOf(condition.metric, each));
  return made.find((each) => Object.values(each).includes(inherited))?.[kind] ?? inherited;
}

/** Whether a title is the one that is made here, in any language, for an on/off value or for the offline switch. */
export const isGeneratedHeadline = (headline: string, kind: 'state' | 'offline', metric: string): boolean =>
  LANGUAGES.some((language) => headlinesOf(metric, language)[kind] === headline);

/** The Spanish for a title that was made here in English; undefined for any other title. */
export function spanishLimitHeadlineOf(headline: string, metric: string): string | undefined {
  const english = headlinesOf(metric, 'en');
  const kind = (Object.keys(english) as (keyof typeof english)[]).find((each) => english[each] === headline);
  return kind && headlinesOf(metric, 'es')[kind];
}
