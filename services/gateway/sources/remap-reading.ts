import { namesStateTexts } from '../../../core/telemetry/state-texts.ts';
import { chooseUnit } from './choose-unit.ts';
import type { DecodedReading, FieldMap } from './decoder.ts';
import { toMappedValue } from './field-mapping.ts';
import { checkPlausibility } from './plausibility.ts';

/**
 * Reads a value again that was decoded before its sensor had this mapping. Returns undefined if the mapping gives its
 * metric to another field, or makes it implausible, or needs the text that it was read from.
 */
export function remapReading(reading: DecodedReading, field: string, fields: FieldMap): DecodedReading | undefined {
  const { raw, ...rest } = reading;
  const target = Object.hasOwn(fields, field) ? fields[field] : undefined;
  if (target === undefined)
    return Object.values(fields).some(([name]) => name === reading.metric) ? undefined : reading;
  const sent = raw ?? reading.value;
  const given = toMappedValue({ field, value: sent }, target);
  const { spelling, conversion } = chooseUnit(given, undefined);
  if (namesStateTexts(spelling)) return undefined;
  const { metric } = given;
  if (typeof sent !== 'number' || conversion === undefined) return { ...rest, metric, value: sent, unit: null };
  const { unit } = conversion;
  const value = conversion.convert(sent);
  const isPlausible =
    Number.isFinite(value) && checkPlausibility({ name: metric, unit, trend: {} }, value, sent) === undefined;
  return isPlausible ? { ...rest, metric, value, unit, ...(value !== sent && { raw: sent }) } : undefined;
}
