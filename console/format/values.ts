import { displayIn } from '../../core/telemetry/value-unit.ts';
import { texts, userLocale } from '../i18n/texts.ts';
import { formatBoolean } from './booleans.ts';
import { formatInUnit } from './measures.ts';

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
