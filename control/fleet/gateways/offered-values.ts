/** What a sensor sends, in the terms of a field mapping, which differ between sources. */
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';

export interface OfferedValue {
  /** Its key in a mapping. */
  readonly field: string;
  /** The metric that it is stored as without a mapping. Undefined if it needs one. */
  readonly metric?: string | undefined;
  readonly value: HeardSensor['values'][number]['value'];
  /** The unit of `value`, if the sensor states it. Undefined if a mapping can choose it. */
  readonly unit?: string | null;
  /** The unit that a mapping of this field must repeat, because it comes from the gateway's file of mappings. */
  readonly configuredUnit?: string | undefined;
  /** The unit that the gateway assumes without a mapping. */
  readonly guessedUnit?: string | undefined;
}

/** @param applied the mapping with which the gateway has read these values */
export function listOfferedValues(heard: HeardSensor, applied: FieldMapping): OfferedValue[] {
  const sent = new Map(heard.fields?.map(({ field, value }) => [field, value]));
  const read = heard.values.map((each): OfferedValue => {
    const { metric, value, unit, raw, unit_source: source, stated_unit: stated } = each;
    const { field = metric } = each;
    if (heard.suggested_names !== undefined && source !== 'mapping') return { field: metric, metric, value, unit };
    const isMapped = Object.hasOwn(applied, field);
    if (isMapped)
      return source === 'message' ? { field, value, unit } : { field, value: sent.get(field) ?? raw ?? value };
    if (unit === null) return { field, metric, value };
    // A gateway of 0.7.0 does not name the unit that it has converted from. Its only such guess is Fahrenheit.
    if (source === 'guess')
      return { field, metric, value: raw ?? value, guessedUnit: stated ?? (raw === undefined ? unit : 'degF') };
    return { field, metric, value, unit, configuredUnit: source === 'mapping' ? stated : undefined };
  });
  for (const { field } of read) sent.delete(field);
  return [...read, ...[...sent].map(([field, value]) => ({ field, value }))];
}
