import type { Measurement } from './alert-facts.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatDuration, formatTimestamp, formatValue, unitSymbol, type Locale } from './format.ts';
import { isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import type { Language } from './texts.ts';

/** Significant digits of a 32-bit float; further digits are noise from encoding or unit conversion. */
const READING_DIGITS = 7;
/** Significant digits for rates, scores and peak accelerations. */
const COMPUTED_DIGITS = 3;
const ALL_DIGITS = 17;

/** `Mains meter measured 205.2 V, below 207 V.` */
export function describeMeasurement(measurement: Measurement, locale: Locale, nowMs: number): string | undefined {
  const { ruleKind, device, evidence, reading, when, atMs, zoneName } = measurement;
  const { language } = locale;
  const texts = ALERT_TEXTS[language];
  const { limit, measure } = evidence;
  if (when === 'inside' || when === 'outside') return texts.geofence(device, when, zoneName);
  if (limit === undefined) return undefined;
  const compare = (value: number, unit: string | null, digits: number, phrase: typeof texts.measured): string => {
    const shownLimit = formatValue(limit, unit, language, READING_DIGITS);
    // Rounding must not produce "207 V, below 207 V".
    const shown = [digits, READING_DIGITS, ALL_DIGITS]
      .map((each) => formatValue(value, unit, language, each))
      .find((each) => each !== shownLimit);
    // A repeated alert can be between its threshold and its recovery threshold.
    const holds = { above: value > limit, below: value < limit, beyond: Math.abs(value) > limit };
    const comparison = when !== undefined && holds[when] ? when : 'unknown';
    return `${phrase(device, shown ?? shownLimit)}${texts.comparisons[comparison](shownLimit)}`;
  };
  if (ruleKind === 'threshold' && reading !== null) {
    return compare(reading.value, reading.unit, READING_DIGITS, texts.measured);
  }
  if (measure === undefined) return undefined;
  switch (ruleKind) {
    case 'rate':
      return compare(measure, `${unitSymbol(reading?.unit ?? '')}/s`, COMPUTED_DIGITS, texts.changed);
    case 'deviation':
      return compare(measure, null, COMPUTED_DIGITS, texts.deviated);
    case 'absence':
      return texts.silent(device, formatTimestamp(atMs - measure * 1000, locale, nowMs), formatDuration(limit * 1000));
    default:
      return undefined;
  }
}

/** The reading that resolved a threshold alert. */
export function describeRecovery(alert: RecipientAlert, language: Language): string | undefined {
  if (!isFullAlert(alert) || alert.rule.kind !== 'threshold' || alert.strongest === null) return undefined;
  const { value, unit } = alert.strongest;
  return ALERT_TEXTS[language].recovered(formatValue(value, unit, language, READING_DIGITS));
}

/** The stations that confirmed a quorum. `listening` counts only those that the wave had reached, not all that are online. */
export function describeQuorum(alert: RecipientAlert, isEarthquake: boolean, language: Language): string {
  const texts = ALERT_TEXTS[language];
  const { agreement } = alert;
  const highest = isFullAlert(alert) && alert.rule.kind === 'quorum' ? alert.strongest : null;
  const sentences: string[] = [];
  if (agreement !== null && isEarthquake) {
    // Stations join from beyond the rule's radius as the waves spread.
    sentences.push(EARTHQUAKE_TEXTS[language].triggered(agreement.votes));
  } else if (agreement !== null) {
    const { votes, listening, within_m: withinM, took_s: tookS } = agreement;
    const km = formatValue(withinM / 1000, null, language, COMPUTED_DIGITS);
    sentences.push(texts.triggered(votes, listening !== null && listening > votes ? listening : undefined, km));
    if (tookS !== null && tookS >= 1) sentences.push(texts.detectedIn(Math.round(tookS)));
  }
  if (highest !== null) {
    const value = formatValue(highest.value, highest.unit, language, COMPUTED_DIGITS);
    sentences.push(texts.highest(highest.device.name, value));
  }
  return sentences.join(' ');
}
