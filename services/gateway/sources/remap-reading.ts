import type { UnitSource } from '../../../contracts/protocol/gateway.ts';
import { KEEP_AS_TEXT, namesStateTexts, stateOfText } from '../../../core/telemetry/state-texts.ts';
import { chooseUnit } from './choose-unit.ts';
import { isPlainSource, type DecodedReading, type FieldMap, type SourceName } from './decoder.ts';
import { toMappedValue } from './field-mapping.ts';
import { toMappedPlainValue } from './plain-fields.ts';
import { checkPlausibility } from './plausibility.ts';
import { parseStateWord } from './scalar.ts';

interface ReadingOrigin {
  readonly source: SourceName;
  readonly field: string;
  readonly unitSource: UnitSource | undefined;
}

/**
 * Reads a value again that was decoded before its sensor had this mapping. Returns undefined if the mapping gives its
 * metric to another field, or makes it implausible, or cannot read it.
 */
export function remapReading(
  reading: DecodedReading,
  { source, field, unitSource }: ReadingOrigin,
  fields: FieldMap,
): DecodedReading | undefined {
  const { raw, ...rest } = reading;
  const target = Object.hasOwn(fields, field) ? fields[field] : undefined;
  if (target === undefined)
    return Object.values(fields).some(([name]) => name === reading.metric) ? undefined : reading;
  const sent = raw ?? reading.value;
  const unitFrom = (origin: UnitSource) => (unitSource === origin ? (reading.unit ?? undefined) : undefined);
  const own = { field, value: sent, unit: unitFrom('message') };
  const given = isPlainSource(source)
    ? toMappedPlainValue({ ...own, metric: reading.metric, guessedUnit: unitFrom('guess') }, target)
    : toMappedValue(own, target);
  const { spelling, conversion, fault } = chooseUnit(given, undefined);
  if (namesStateTexts(spelling)) {
    const value = stateOfText(spelling, String(sent));
    return typeof value === 'boolean' ? { ...rest, metric: given.metric, value, unit: null } : undefined;
  }
  if (fault !== undefined) return undefined;
  if (typeof sent === 'string' && spelling !== KEEP_AS_TEXT) {
    const value = conversion === undefined ? parseStateWord(sent) : undefined;
    return value === undefined || given.isNumberOnly === true ? undefined : { ...rest, metric: given.metric, value };
  }
  if (typeof sent !== 'number' && given.isNumberOnly === true) return undefined;
  const { metric } = given;
  if (typeof sent !== 'number' || conversion === undefined) return { ...rest, metric, value: sent, unit: null };
  const { unit } = conversion;
  // A unit that the mapping leaves alone is that of the converted value.
  const isUnitKept = given.mappedUnit === null && spelling === reading.unit;
  const value = conversion.convert(isUnitKept ? Number(reading.value) : sent);
  const isPlausible =
    Number.isFinite(value) && checkPlausibility({ name: metric, unit, trend: {} }, value, sent) === undefined;
  return isPlausible ? { ...rest, metric, value, unit, ...(value !== sent && { raw: sent }) } : undefined;
}
