/** What the describers of all rule kinds start from, and how they write times, names and numbers. */
import type { Alert } from '../../../../contracts/api/alerts.ts';
import { displayIn, displayUnitOf } from '../../../../core/telemetry/value-unit.ts';
import { capitaliseClause } from '../../../../core/text/capitalise-clause.ts';
import { metricPhraseOf, withoutMeterUnit } from '../../../../core/text/metric-title.ts';
import { roundReading, showExcursion } from '../../../../core/text/shown-numbers.ts';
import { valueSymbol } from '../../../../core/text/unit-symbol.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import { ALL_DIGITS, formatTimestamp, formatValue } from '../format.ts';
import type { AlertContentContext, DeviceAlertEvidence, NotificationDetails } from '../notification-details.ts';
import type { PERSON_TEXTS } from './person-texts.ts';

export interface Scene {
  readonly alert: Alert;
  readonly facts: NotificationDetails;
  readonly measurement: DeviceAlertEvidence;
  readonly context: AlertContentContext;
  readonly texts: (typeof PERSON_TEXTS)['en'];
  readonly began: string;
  /** Only for a condition that is over. */
  readonly duration: string | undefined;
}

export interface Description {
  /** Follows the device's name in the title. For an ended alert it tells the recovery, and only an all-clear uses it. */
  readonly statement: string;
  readonly sentences: readonly (string | undefined)[];
  /** A second line, such as a formula's inputs. */
  readonly details?: string | undefined;
}

export type Clock = Pick<AlertContentContext, 'language' | 'timeZone' | 'nowMs'>;

export const formatMinute = (ms: number, context: Clock): string =>
  formatTimestamp(ms, context, context.nowMs, 'minute');

/** Adds the time to a value that the reader could otherwise mistake for the current one. */
export const dateIfOld = (statement: string, atMs: number, { context, texts }: Scene): string =>
  context.nowMs - atMs > MINUTE_MS ? texts.at(statement, formatMinute(atMs, context)) : statement;

/** An acknowledgement repeats the evidence with a later time, so the newest reading dates it. */
export const measuredMsOf = ({ evidence, atMs }: DeviceAlertEvidence): number =>
  Math.max(0, ...evidence.readings.map(({ time_us: timeUs }) => timeUs / 1000)) || atMs;

/** `Above 8 °C since 07:24.`, or once it has ended, `Above 8 °C for 20 min, from 07:24.` */
export function describePeriod(statement: string, { facts, texts, began, duration }: Scene): string {
  const subject = capitaliseClause(statement);
  if (facts.end === undefined) return `${texts.since(subject, began)}.`;
  return duration === undefined ? texts.heldFrom(subject, began) : texts.heldFor(subject, duration, began);
}

/** A metric's label, or its name as it is written inside a sentence: `soil moisture`, `CO2`. */
export const nameMetric = (metric: string, { measurement, context }: Scene): string =>
  measurement.metrics.labels?.get(metric) ??
  metricPhraseOf(measurement.evidence.per ? withoutMeterUnit(metric) : metric, context.language);

export const metricOf = ({ alert, measurement }: Scene): string | undefined =>
  alert.excursion?.metric ?? measurement.evidence.readings.at(-1)?.metric;

const isTemperature = (unit: string | null | undefined): boolean => unit === 'Cel' || unit === 'degF';

/** Puts the metric's name first, unless the unit says it all: for a device's only value, or its only temperature. */
export function withMetricName(statement: string, scene: Scene): string {
  const { units, labels } = scene.measurement.metrics;
  const metric = metricOf(scene);
  if (metric === undefined) return statement;
  const unit = units.get(metric) ?? null;
  const rivals = [...units.values()].filter((each) => !isTemperature(unit) || isTemperature(each));
  const isEvident = unit !== null && rivals.length === 1 && labels?.has(metric) !== true;
  return isEvident ? statement : `${nameMetric(metric, scene)} ${statement}`;
}

/** A projection by release 0.7.0 has no display units, and nobody has chosen one under that release. */
function findDisplayUnit(metric = '', { measurement: { metrics } }: Scene): string | null {
  return metrics.displayUnits?.get(metric) ?? displayUnitOf({ name: metric, unit: metrics.units.get(metric) ?? null });
}

/** Formats a number that is already converted and rounded. */
export const formatShown = (value: number, unit: string | null, { context }: Scene): string =>
  formatValue(value, valueSymbol(unit), context.language, ALL_DIGITS);

/** Formats one of a metric's values, given in `unit`, as Home shows it. */
export function formatReading(value: number, unit: string | null, metric: string | undefined, scene: Scene): string {
  const display = displayIn(unit, findDisplayUnit(metric, scene));
  return formatShown(roundReading(display.convert(value), display.unit), display.unit, scene);
}

/** The numbers of the alert's excursion. The evidence stands in for one that is not recorded. */
export function showNumbers(measure: 'value' | 'rate', scene: Scene) {
  const { excursion } = scene.alert;
  const { evidence, reading, when } = scene.measurement;
  const numbers = {
    measure,
    unit: excursion?.unit ?? reading?.unit ?? null,
    condition: excursion?.condition ?? when ?? null,
    threshold: excursion?.threshold ?? evidence.limit ?? null,
    value: null,
    peak: excursion?.peak ?? null,
    window_s: excursion?.window_s,
    per: measure === 'rate' ? evidence.per : undefined,
  };
  const shown = showExcursion(numbers, findDisplayUnit(metricOf(scene), scene));
  return { ...shown, ruleUnit: numbers.unit, format: (value: number) => formatShown(value, shown.unit, scene) };
}
