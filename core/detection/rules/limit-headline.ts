import { metricTitleOf, withoutMeterUnit } from '../../text/metric-title.ts';
import { STATE_WORDS, wordState } from '../../text/state-words.ts';
import { ANY_METRIC } from './rule-parts.ts';
import { hasHash } from '../../identity/name-hash.ts';

/** The titles as stored, which programs may match. */
const HEADLINES = {
  en: (label: string, thing: string, meter = label) => ({
    // Before `high`, which has the same ending.
    consumption: `${meter} use too high`,
    high: `${label} too high`,
    low: `${label} too low`,
    range: `${label} out of range`,
    state: `${thing} alarm`,
    exempt: `${label}: no limit`,
    offline: 'Sensor silent',
    offlineExempt: 'No alert when offline',
  }),
  es: (label: string, thing: string, meter = label) => ({
    high: `${label} por encima del límite`,
    low: `${label} por debajo del límite`,
    range: `${label} fuera de rango`,
    consumption: `${meter}: consumo alto`,
    state: `${thing}: alarma`,
    exempt: `${label}: sin límite`,
    offline: 'Sensor sin datos',
    offlineExempt: 'Sin alerta por desconexión',
  }),
};
export type HeadlineLanguage = keyof typeof HEADLINES;
const LANGUAGES = Object.keys(HEADLINES) as HeadlineLanguage[];

/**
 * A state's title names the pump of `pump_running`, because "Pump running alarm" misleads if it has stopped.
 * @param label is used as it is, in every language
 */
function headlinesOf(metric: string, language: HeadlineLanguage, label?: string) {
  if (label !== undefined) return HEADLINES[language](label, label);
  const thing = wordState(true, metric, STATE_WORDS.en)?.thing ?? '';
  const titleOf = (name: string): string => metricTitleOf(name, language);
  return HEADLINES[language](
    titleOf(metric),
    titleOf(thing === '' ? metric : thing),
    titleOf(withoutMeterUnit(metric)),
  );
}

interface Condition {
  readonly metric: string;
  readonly above?: number | undefined;
  readonly below?: number | undefined;
  readonly per?: string | null | undefined;
  readonly exempt?: boolean | undefined;
}

function kindOf({ metric, above, below, per, exempt }: Condition): keyof ReturnType<typeof HEADLINES.en> {
  if (metric === ANY_METRIC) return exempt === true ? 'offlineExempt' : 'offline';
  if (exempt === true) return 'exempt';
  if (typeof per === 'string') return 'consumption';
  if (above === undefined) return below === undefined ? 'state' : 'low';
  return below === undefined ? 'high' : 'range';
}

/**
 * A title that somebody chose is inherited. One that was made here may name the wrong side, so only its language is.
 * @param labels what sensors call the metric, the most fitting first. A person's label would not be recognised once it has changed.
 */
export function limitHeadlineOf(
  condition: Condition,
  inherited: string | undefined,
  language: HeadlineLanguage,
  labels: readonly string[] = [],
): string {
  const { metric, exempt } = condition;
  const kind = kindOf(condition);
  if (inherited === undefined || exempt === true) return headlinesOf(metric, language, labels[0])[kind];
  const madeIn = LANGUAGES.find((each) =>
    [undefined, ...labels].some((label) => Object.values(headlinesOf(metric, each, label)).includes(inherited)),
  );
  return madeIn === undefined ? inherited : headlinesOf(metric, madeIn, labels[0])[kind];
}

/** Whether a title is the one that is made here, in any language, for an on/off value or for the offline switch. */
export const isGeneratedHeadline = (
  headline: string,
  kind: 'state' | 'offline',
  metric: string,
  label?: string,
): boolean =>
  LANGUAGES.some((language) =>
    [undefined, label].some((each) => headlinesOf(metric, language, each)[kind] === headline),
  );

const OFFLINE_TITLES = {
  en: { device: 'Device offline', value: 'Stale value' },
  es: { device: 'Dispositivo sin conexión', value: 'Valor desactualizado' },
};

/**
 * What people read instead of the offline switch's stored title; undefined for any other title.
 * @param metric the stale value; empty if the whole device is offline, and for the rule itself
 * @param language by default, that of the stored title
 */
export function offlineHeadlineOf(headline: string, metric: string, language?: HeadlineLanguage): string | undefined {
  const storedIn = LANGUAGES.find((each) => HEADLINES[each]('', '').offline === headline);
  return storedIn && OFFLINE_TITLES[language ?? storedIn][metric === '' ? 'device' : 'value'];
}

/** The Spanish for a title that was made here in English; undefined for any other title. */
export function spanishLimitHeadlineOf(headline: string, metric: string): string | undefined {
  const ending = Object.values(HEADLINES.en('', '')).find((each) => headline.endsWith(each));
  const label = ending !== undefined && hasHash(metric) ? headline.slice(0, -ending.length) : undefined;
  const english = headlinesOf(metric, 'en', label);
  const kind = (Object.keys(english) as (keyof typeof english)[]).find((each) => english[each] === headline);
  return offlineHeadlineOf(headline, metric, 'es') ?? (kind && headlinesOf(metric, 'es', label)[kind]);
}
