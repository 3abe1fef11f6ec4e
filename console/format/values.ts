import { texts, userLocale } from '../i18n/texts.ts';
import { formatBoolean } from './booleans.ts';
import { formatReading } from './measures.ts';

/** A reading of any type, in the user's language and units. */
export function formatValue(value: number | boolean | string, unit: string | null = null, metric = ''): string {
  if (typeof value === 'number') return formatReading(value, unit, userLocale.value.locale, metric);
  return typeof value === 'string' ? value : formatBoolean(value, metric, texts.value);
}
