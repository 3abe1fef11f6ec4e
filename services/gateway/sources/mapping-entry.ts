import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { isKnownUnit, suggestUnit } from '../../../core/telemetry/unit-conversion.ts';
import { toMetricName } from './names.ts';
import { truncate } from './source.ts';

const MAX_FIELD_LENGTH = 128;

/** An entry of a mapping that reads a field in the unit that its source spells. */
export function toMappingEntry(
  field: string,
  metric: string,
  spelling: string | null | undefined,
): [field: string, target: [metric: string, unit: string | null]] {
  return [truncate(field, MAX_FIELD_LENGTH), [toMetricName(metric), spelling ? toKnownUnit(spelling) : null]];
}

function toKnownUnit(spelling: string): string | null {
  const conversion = parseSourceUnit(spelling);
  // In a mapping, C and F are the coulomb and the farad.
  if (conversion?.unit === 'Cel') return conversion.convert(0) === 0 ? 'Cel' : 'degF';
  return [spelling, suggestUnit(spelling)].find((unit) => unit !== undefined && isKnownUnit(unit)) ?? null;
}
