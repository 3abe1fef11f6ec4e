import { geoJsonField } from './geojson-field.ts';

const ZONE_ID = /^[a-z0-9][a-z0-9-]{0,63}$/;
const MAX_ID_LENGTH = 64;
const ACCENT = /\p{M}/gu;
/** Letters that Unicode normalisation does not decompose to ASCII. */
const LETTERS = new Map([
  ['ß', 'ss'],
  ['æ', 'ae'],
  ['œ', 'oe'],
  ['ø', 'o'],
  ['đ', 'd'],
  ['ð', 'd'],
  ['ł', 'l'],
  ['ı', 'i'],
  ['þ', 'th'],
]);

/**
 * Slugifies text into a zone id: "Old Harbour" becomes `old-harbour`. Returns undefined if no usable characters remain.
 */
export function slugifyZoneId(text: string): string | undefined {
  if (ZONE_ID.test(text)) return text;
  const id = Array.from(text.toLowerCase(), (letter) => LETTERS.get(letter) ?? letter)
    .join('')
    .normalize('NFKD')
    .replace(ACCENT, '')
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_ID_LENGTH)
    .replace(/^-+|-+$/g, '');
  return ZONE_ID.test(id) ? id : undefined;
}

/** Reads a string or number property as text. The name is case-insensitive, because tools write NAME, Name or name. */
export function readLabelProperty(value: unknown, name: string): string | undefined {
  const exact = geoJsonField(value, name);
  const key = exact === undefined ? keysOf(value).find((each) => each.toLowerCase() === name.toLowerCase()) : name;
  const label = key === undefined ? undefined : geoJsonField(value, key);
  return typeof label === 'string' || typeof label === 'number' ? String(label).trim() || undefined : undefined;
}

function keysOf(value: unknown): readonly string[] {
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}
