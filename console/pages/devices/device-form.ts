import type { GeoJsonPoint } from '../../../contracts/api/common.ts';

/** Parsing of the device forms' fields. This module must not use the DOM. */

export const MAX_TEXT_LENGTH = 100;
/** Input pattern for tags, separated by spaces or commas. */
export const TAGS_PATTERN = '[\\s,]*([A-Za-z0-9][A-Za-z0-9_.\\-]*([\\s,]+|$))*';

export const parseTags = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);

/** A position as typed. Both are empty for none. */
export interface PositionText {
  readonly lat: string;
  readonly lon: string;
}

export const NO_POSITION: PositionText = { lat: '', lon: '' };

/** Accepts a decimal comma, a degree sign and a hemisphere (`O` is Spanish for west). Undefined for empty text, which must never become 0. */
export function parseDegrees(text: string, limit: number): number | undefined {
  const plain = text.trim().replace(',', '.').replace('\u2212', '-');
  const [, sign = '', digits, side = ''] =
    /^([+-]?)(\d+(?:\.\d*)?)\s*[°º]?\s*([NSEWO]?)$/.exec(plain.toUpperCase()) ?? [];
  if (digits === undefined || Number(digits) > limit) return undefined;
  if (side !== '' && (sign !== '' || !(limit === 90 ? 'NS' : 'EWO').includes(side))) return undefined;
  return sign === '-' || /[SWO]/.test(side) ? -Number(digits) : Number(digits);
}

/** Null unless both coordinates are valid. */
export function toPoint(text: PositionText): GeoJsonPoint | null {
  const [lat, lon] = [parseDegrees(text.lat, 90), parseDegrees(text.lon, 180)];
  return lat === undefined || lon === undefined ? null : { type: 'Point', coordinates: [lon, lat] };
}

export const toPositionText = (point: GeoJsonPoint | null): PositionText =>
  point === null ? NO_POSITION : { lat: String(point.coordinates[1]), lon: String(point.coordinates[0]) };

/** Splits a pair as map services copy it, such as `42.793, 13.093`. */
export function splitPositionPair(text: string): PositionText | undefined {
  const [, lat, lon] = /^\s*(-?\d+\.\d+)\s*[,;\s]\s*(-?\d+\.\d+)\s*$/.exec(text) ?? [];
  return lat === undefined || lon === undefined ? undefined : { lat, lon };
}

/** "Fridge 09" is followed by "Fridge 10". Empty for a name that does not end in a number. */
export function nextNameInSeries(name: string): string {
  const [, stem, digits] = /^(.*?)(\d{1,9})$/.exec(name) ?? [];
  return digits === undefined ? '' : `${stem}${String(Number(digits) + 1).padStart(digits.length, '0')}`;
}
