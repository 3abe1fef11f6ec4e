import { displayIn } from '../../core/telemetry/value-unit.ts';
import { COMPUTED_DIGITS } from '../../core/text/shown-numbers.ts';
import { meterTexts } from '../i18n/meters.ts';
import { texts, userLocale } from '../i18n/texts.ts';
import { formatBoolean } from './booleans.ts';
import { formatInUnit, formatSignificant, withUnit } from './measures.ts';

interface ValueSource {
  readonly metric?: string;
  readonly unit?: string | null;
  readonly display_unit?: string | null | undefined;
}

/** A reading of any type, in the user's language and in its display unit. */
export function formatValue(value: number | boolean | string, source: ValueSource = {}): string {
  const { metric = '', unit = null, display_unit: displayUnit } = source;
  if (typeof value === 'number') return formatInUnit(value, displayIn(unit, displayUnit), userLocale.value.locale);
  return typeof value === 'string' ? value : formatBoolean(value, metric, texts.value);
}

export type Amount = ValueSource & { readonly consumption: number | null; readonly estimated?: boolean };

/** A counter's consumption in its display unit. */
export function formatConsumption({ consumption, estimated, unit = null, display_unit: displayUnit }: Amount): string {
  if (consumption === null) return meterTexts.value.noData;
  const display = displayIn(unit, displayUnit);
  const number = formatSignificant(display.scale(consumption), userLocale.value.locale, COMPUTED_DIGITS);
  const amount = withUnit(number, display.unit);
  return estimated ? meterTexts.value.about(amount) : amount;
}
