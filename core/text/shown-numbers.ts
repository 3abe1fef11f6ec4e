/** The numbers behind an alert's wording. The console, messages and commands each make their own sentences of them. */
import type { Condition } from '../alerts/limit-side.ts';
import { amountOf, LIMIT_PERIOD_S, type LimitPeriod } from '../detection/rules/limit-fields.ts';
import { displayIn } from '../telemetry/value-unit.ts';
import { ratePeriodOf, unitSymbol } from './unit-symbol.ts';

/** Significant digits for rates, scores and other computed values. */
export const COMPUTED_DIGITS = 3;
/** A number that has no more significant digits than this is shown as it is. */
const EXACT_DIGITS = 6;
/** Relative errors. Many a converted value is within a 32-bit float's error of six digits, so that one is allowed only five. */
const ERROR = { float64: 1e-12, float32: 1e-7 };
/** A conversion adds digits that the sensor did not measure. Temperatures never get more. */
const ROUNDED_DECIMALS = 2;
const MAX_EXTRA_DIGITS = 9;

/**
 * Rounds a value that is in its display unit. The integer part is never rounded.
 * @param limit in that unit; the result stays on the value's side of it, so that nothing reads "207 V, below 207 V"
 */
export function roundReading(value: number, unit: string | null, limit?: number | null): number {
  const isTemperature = unit === 'Cel' || unit === 'degF';
  const hasDigits = (digits: number, error: number): boolean =>
    Math.abs(Number(value.toPrecision(digits)) - value) <= Math.abs(value) * error;
  const isExact = hasDigits(EXACT_DIGITS, ERROR.float64) || hasDigits(EXACT_DIGITS - 1, ERROR.float32);
  const integerDigits = Math.abs(value).toFixed(0).length;
  const wanted = isExact ? EXACT_DIGITS : Math.min(EXACT_DIGITS, integerDigits + ROUNDED_DECIMALS);
  const digits = Math.max(wanted, integerDigits);
  for (let extra = 0; extra <= MAX_EXTRA_DIGITS; extra += 1) {
    const text = isTemperature ? value.toFixed(ROUNDED_DECIMALS + extra) : value.toPrecision(digits + extra);
    // Adding 0 turns -0 into 0.
    const rounded = Number(text) + 0;
    if (typeof limit !== 'number' || Math.sign(rounded - limit) === Math.sign(value - limit)) return rounded;
  }
  return value;
}

/** What an excursion records, in the unit of the rule that raised it. */
export interface ExcursionNumbers {
  readonly measure: string;
  readonly unit: string | null;
  readonly condition: string | null;
  readonly threshold: number | null;
  readonly value: number | null;
  readonly peak: { readonly value: number } | null;
  readonly window_s?: number | undefined;
  readonly per?: LimitPeriod | undefined;
}

export interface ShownExcursion {
  readonly side: Condition | undefined;
  readonly limit: number | undefined;
  readonly value: number | undefined;
  readonly peak: number | undefined;
  /** Of all these numbers. That of a rate is a symbol with a period, such as `°C/h`. */
  readonly unit: string | null;
  /** For consumption, the window in which the amounts were used. `unit` is then that of the readings. */
  readonly per: LimitPeriod | undefined;
  /** The unit of the readings. */
  readonly readingUnit: string | null;
  /** For a rate, the seconds that `unit` refers to. */
  readonly perS: number;
  /** Converts and rounds another number of the excursion, such as a later reading. */
  readonly show: (value: number) => number;
  /** The same for another limit. */
  readonly showLimit: (limit: number) => number;
}

export const toCondition = (condition: string | null | undefined): Condition | undefined =>
  condition === 'above' || condition === 'below' || condition === 'beyond' ? condition : undefined;

/** An alert's value, limit, side, peak and unit as people read them. Only readings and rates are converted. */
export function showExcursion(excursion: ExcursionNumbers, displayUnit: string | null | undefined): ShownExcursion {
  if (excursion.per !== undefined) return showConsumption(excursion, excursion.per, displayUnit);
  const { measure, threshold, value, peak } = excursion;
  const display = displayIn(excursion.unit, displayUnit);
  const { seconds: perS, symbol: per } = ratePeriodOf(excursion.window_s);
  const round = (number: number, limit?: number): number => roundReading(number, display.unit, limit);
  const showComputed = (number: number): number => {
    const shown = measure === 'rate' ? display.scale(number) * perS : number;
    return Number(shown.toPrecision(Math.max(COMPUTED_DIGITS, Math.abs(shown).toFixed(0).length)));
  };
  const showLimit = (number: number): number => {
    if (measure !== 'value') return showComputed(number);
    return display.unit === excursion.unit ? number : round(display.convert(number));
  };
  const limit = threshold === null ? undefined : showLimit(threshold);
  const show = (number: number): number => {
    if (measure !== 'value') return showComputed(number);
    return number === threshold ? showLimit(number) : round(display.convert(number), limit);
  };
  return {
    side: toCondition(excursion.condition),
    limit,
    value: value === null ? undefined : show(value),
    peak: peak === null ? undefined : show(peak.value),
    unit: measure === 'rate' ? `${unitSymbol(display.unit)}/${per}` : display.unit,
    per: undefined,
    readingUnit: display.unit,
    perS,
    show,
    showLimit,
  };
}

/** Shows rates as the amounts that they come to, rounded like readings. */
function showConsumption(
  excursion: ExcursionNumbers,
  per: LimitPeriod,
  displayUnit: string | null | undefined,
): ShownExcursion {
  const { threshold, value, peak } = excursion;
  const amounts = {
    threshold: threshold && amountOf(threshold, per),
    value: value && amountOf(value, per),
    peak: peak && { value: amountOf(peak.value, per) },
  };
  const shown = showExcursion({ ...excursion, ...amounts, measure: 'value', per: undefined }, displayUnit);
  return {
    ...shown,
    per,
    perS: LIMIT_PERIOD_S[per],
    show: (rate) => shown.show(amountOf(rate, per)),
    showLimit: (rate) => shown.showLimit(amountOf(rate, per)),
  };
}
