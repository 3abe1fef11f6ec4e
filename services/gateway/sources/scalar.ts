const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const NO_VALUE = /^(?:|null|none|[+-]?nan|[+-]?inf(?:inity)?|unknown|unavailable)$/i;
const MAX_NUMBER_LENGTH = 64;

/** Interprets a value from any source. Returns the drop code if it is neither a number nor a boolean. */
export function parseScalar(value: unknown): number | boolean | 'no_value' | 'text' {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : 'no_value';
  if (value === null || value === undefined) return 'no_value';
  if (typeof value !== 'string') return 'text';
  const text = value.trim();
  if (text.length > MAX_NUMBER_LENGTH) return 'text';
  if (DECIMAL.test(text)) return parseScalar(Number(text));
  if (/^(?:on|off)$/i.test(text)) return text.length === 2;
  return NO_VALUE.test(text) ? 'no_value' : 'text';
}
