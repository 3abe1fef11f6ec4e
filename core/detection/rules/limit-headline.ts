import { metricTitleOf } from '../../text/metric-title.ts';
import { ANY_METRIC } from './rule-parts.ts';

const HEADLINES = {
  en: (label: string) => ({
    high: `${label} too high`,
    low: `${label} too low`,
    range: `${label} out of range`,
    state: `${label} alarm`,
    exempt: `${label}: no limit`,
    offline: 'Sensor silent',
    offlineExempt: 'No alert when offline',
  }),
  es: (label: string) => ({
    high: `${label} por encima del límite`,
    low: `${label} por debajo del límite`,
    range: `${label} fuera de rango`,
    state: `${label}: alarma`,
    exempt: `${label}: sin límite`,
    offline: 'Sensor sin datos',
    offlineExempt: 'Sin alerta por desconexión',
  }),
};
export type HeadlineLanguage = keyof typeof HEADLINES;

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
  const headlinesIn = (each: HeadlineLanguage) => HEADLINES[each](metricTitleOf(condition.metric, each));
  const kind = kindOf(condition);
  if (inherited === undefined || condition.exempt === true) return headlinesIn(language)[kind];
  const made = (Object.keys(HEADLINES) as HeadlineLanguage[]).map(headlinesIn);
  return made.find((each) => Object.values(each).includes(inherited))?.[kind] ?? inherited;
}

/** Whether a title is the one that is made here, in any language, for an on/off value or for the offline switch. */
export const isGeneratedHeadline = (headline: string, kind: 'state' | 'offline', metric: string): boolean =>
  Object.entries(HEADLINES).some(
    ([language, headlines]) => headlines(metricTitleOf(metric, language))[kind] === headline,
  );

/** The Spanish for a title that was made here in English; undefined for any other title. */
export function spanishLimitHeadlineOf(headline: string, metric: string): string | undefined {
  const english = HEADLINES.en(metricTitleOf(metric, 'en'));
  const kind = (Object.keys(english) as (keyof typeof english)[]).find((each) => english[each] === headline);
  return kind && HEADLINES.es(metricTitleOf(metric, 'es'))[kind];
}
