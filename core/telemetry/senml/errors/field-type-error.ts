import { suggestJsonNumber, isMissingValueText } from '../../number-text.ts';

const TIME_LABELS: ReadonlySet<string> = new Set(['t', 'bt']);
const STRING_LABELS: ReadonlySet<string> = new Set(['bn', 'bu', 'n', 'u', 'vs']);
const VALUE_LABELS: ReadonlySet<string> = new Set(['v', 'vs', 'vb', 's']);
const MAX_QUOTED_LENGTH = 40;

/** Explains why a SenML field has the wrong type, and what to write instead. */
export function explainFieldTypeError(record: unknown, label: string): string {
  const value = fieldValue(record, label);
  if (value === null || value === undefined || Number.isNaN(value)) {
    return VALUE_LABELS.has(label)
      ? `${nameOf(record)} has no value (${label} is ${String(value)}): omit the record until there is one`
      : `${label} is ${String(value)}: omit it`;
  }
  if (typeof value === 'number' && !Number.isFinite(value)) {
    return `${label} is infinite, or too large for a number: omit the record`;
  }
  if (label === 'vb') return `vb must be true or false, not ${quote(value)}`;
  if (label === 'bver') return `bver must be an integer, not ${quote(value)}: omit it`;
  if (STRING_LABELS.has(label)) return `${label} must be a string, not ${quote(value)}`;
  if (typeof value === 'string') return explainTextForNumber(record, label, value);
  return typeof value === 'boolean' && label === 'v'
    ? `v must be a number: write "vb":${value}`
    : `${label} must be a number, not ${quote(value)}`;
}

function explainTextForNumber(record: unknown, label: string, text: string): string {
  if (isMissingValueText(text)) return `${nameOf(record)} has no value (${text}): omit the record until there is one`;
  const number = suggestJsonNumber(text);
  if (number !== undefined) return `${number}, without quotes`;
  const rest = label === 'v' ? ': send a string as "vs"' : TIME_LABELS.has(label) ? `: ${explainTime(text)}` : '';
  return `${label} must be a number, not ${quote(text)}${rest}`;
}

/** Converts an ISO 8601 time for the hint, but only if it has a UTC offset. */
function explainTime(text: string): string {
  const ms = /^\d{4}-\d\d-\d\d[T ].*(?:Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : NaN;
  return Number.isNaN(ms) ? 'write Unix seconds' : `write Unix seconds, ${ms / 1000}`;
}

function fieldValue(record: unknown, label: string): unknown {
  if (typeof record !== 'object' || record === null) return undefined;
  const value: unknown = Object.getOwnPropertyDescriptor(record, label)?.value;
  return value;
}

function nameOf(record: unknown): string {
  const name = fieldValue(record, 'n');
  return typeof name === 'string' && name !== '' ? name.slice(0, MAX_QUOTED_LENGTH) : 'the record';
}

/** Avoids `JSON.stringify`, which overflows the stack on deeply nested input. */
function quote(value: unknown): string {
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (typeof value !== 'string') return 'an object';
  return value.length <= MAX_QUOTED_LENGTH ? `"${value}"` : `a string of ${value.length} characters`;
}
