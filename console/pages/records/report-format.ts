import type { ReportDevice, ReportExcursion, ReportMetric } from '../../../contracts/api/records.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { createUtcOffsetLookup, formatUtcOffset } from '../../../core/time/utc-offset.ts';
import { formatExcursionValue as formatAlertValue } from '../../components/excursion-text.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatInUnit, formatNumber, formatSignificant, NBSP, unitSymbol, withUnit } from '../../format/measures.ts';
import type { Texts } from '../../i18n/en.ts';
import { language } from '../../i18n/texts.ts';
import { findLabel, metricTitleOf } from '../../../core/text/metric-title.ts';

export type ReportClock = ReturnType<typeof createReportClock>;

/** Formats times in ISO order, which is unambiguous in every country. */
export function createReportClock(timeZone: string) {
  const offsetAt = createUtcOffsetLookup(timeZone);
  const local = (ms: number): string => new Date(ms + offsetAt(ms)).toISOString();
  return {
    date: (ms: number): string => local(ms).slice(0, 10),
    offset: (iso: string): string => formatUtcOffset(offsetAt(Date.parse(iso))),
    /** Around a clock change, when a local time may occur twice, the offset is appended. */
    time(iso: string, precision: 'minute' | 'second' = 'minute'): string {
      const ms = Date.parse(iso);
      const text = local(ms)
        .slice(0, precision === 'second' ? 19 : 16)
        .replace('T', NBSP);
      const isNearChange = offsetAt(ms - 2 * HOUR_MS) !== offsetAt(ms + 2 * HOUR_MS);
      return isNearChange ? `${text} (${formatUtcOffset(offsetAt(ms))})` : text;
    },
  };
}

/** `45 s`, `2 min 53 s` or `26 h 5 min`: a record needs more precision than the console's rounded durations. */
export function formatExactDuration(seconds: number): string {
  const whole = Math.round(seconds);
  if (whole < 60) return `${whole}${NBSP}s`;
  const minutes = whole < 3600 ? Math.floor(whole / 60) : Math.round(whole / 60);
  const parts = [
    minutes >= 60 && `${Math.floor(minutes / 60)}${NBSP}h`,
    minutes % 60 > 0 && `${minutes % 60}${NBSP}min`,
    whole < 3600 && whole % 60 > 0 && `${whole % 60}${NBSP}s`,
  ];
  return parts.filter(Boolean).join(' ');
}

export function formatTimeOutside({ out_of_range_s: seconds }: Pick<ReportMetric, 'out_of_range_s'>): string {
  if (seconds === null) return '–';
  return seconds === 0 ? '0' : formatExactDuration(seconds);
}

export const nameMetric = ({ labels }: ReportDevice, metric: string): string =>
  findLabel(labels, metric) ?? metricTitleOf(metric, language.value);

/** Formats all values of a metric in one unit, with the decimals that its extremes need, up to four significant digits. */
export function createMetricFormat(
  { metric, unit, display_unit: displayUnit, days }: ReportMetric,
  locale: string,
  name = metric,
) {
  const display = displayIn(unit, displayUnit);
  const extremes = days.flatMap((day) => [day.min ?? [], day.max ?? []].flat()).map((value) => display.convert(value));
  const largest = Math.max(0, ...extremes.map(Math.abs));
  const maxDigits = largest === 0 ? 1 : Math.min(10, Math.max(1, 4 - Math.ceil(Math.log10(largest))));
  let digits = 1;
  while (
    digits < maxDigits &&
    extremes.some((value) => Math.abs(value - Number(value.toFixed(digits))) > largest * 1e-9)
  ) {
    digits += 1;
  }
  const symbol = unitSymbol(display.unit);
  const formatValue = (value: number | null): string =>
    value === null ? '–' : formatNumber(display.convert(value), locale, digits);
  return {
    label: symbol === '' ? name : `${name} (${symbol})`,
    convert: display.convert,
    offset: (change: number): string =>
      withUnit(display.scale(change).toLocaleString(locale, { signDisplay: 'exceptZero' }), display.unit),
    limit: (value: number): string => formatInUnit(value, display, locale),
    value: formatValue,
    valueWithUnit: (value: number | null): string => withUnit(formatValue(value), value === null ? null : display.unit),
  };
}

/** A silence says nothing about the values, so it must not count as an excursion. */
export const splitSilences = (alerts: readonly ReportExcursion[]) => ({
  excursions: alerts.filter(({ measure }) => measure !== 'silence'),
  silences: alerts.filter(({ measure }) => measure === 'silence'),
});

/** Formats the peak or the threshold of an excursion. */
export function formatExcursionValue(value: number, excursion: ReportExcursion, t: Texts, locale: string): string {
  const { measure, metric } = excursion;
  if (measure === 'boolean') return formatBoolean(value === 1, metric ?? '', t);
  if (excursion.formula?.unit) return `${formatSignificant(value, locale)}${NBSP}${excursion.formula.unit}`;
  if (measure === 'value' || measure === 'rate') return formatAlertValue(excursion, value, t, locale);
  return formatSignificant(value, locale);
}
