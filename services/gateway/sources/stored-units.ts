/**
 * Keeps the unit in which a plain sender's or a mapped metric is stored, until a person corrects it. Ingest rejects any other, and
 * limits are set for the numbers that it has had.
 */
import { parseSourceUnit, type SourceUnit } from '../../../core/telemetry/source-units.ts';
import { isPlainSource, type DeviceMisreading } from './decoder.ts';
import type { MetricState } from './device-state.ts';
import { toMappingEntry } from './mapping-entry.ts';
import { parseScalar } from './scalar.ts';
import type { NamedValue, NormalizeContext } from './verdict.ts';

export function withStoredUnit(
  named: NamedValue,
  known: MetricState | undefined,
  context: NormalizeContext,
): NamedValue {
  const { table, device } = context;
  if (!isPlainSource(device.source) && named.given.mappedUnit === undefined) return named;
  const adapted = adaptToStoredUnit(named, known, context);
  // Only the platform's word counts: the unit that an earlier gateway has sent may have been corrected since.
  const requiredUnit = table.storedUnitOf(device, named.name, undefined);
  return typeof requiredUnit === 'string' ? { ...adapted, requiredUnit } : adapted;
}

function adaptToStoredUnit(
  named: NamedValue,
  known: MetricState | undefined,
  { table, device }: NormalizeContext,
): NamedValue {
  const { given, name, unit: chosen } = named;
  if (chosen.spelling === undefined) return named;
  const stored = table.storedUnitOf(device, name, known);
  if (stored === undefined) return named;
  if (chosen.source === 'mapping')
    return stored === null ? { ...named, given: { ...given, isNumberOnly: false } } : named;
  // Where a name suggests a unit, releases up to 0.6.0 ignored the one in the message.
  const hasOwnGuess = given.guessedUnit !== undefined && given.mappedUnit === undefined;
  const wasGuessed = known?.formerUnit === stored && chosen.source === 'message' && hasOwnGuess;
  if (stored === chosen.conversion?.unit && !wasGuessed) return named;
  const stated = parseSourceUnit(chosen.spelling);
  const guess = parseSourceUnit(given.guessedUnit ?? '');
  const note = (correction: Pick<DeviceMisreading, 'detail' | 'fields'> | undefined): void => {
    if (correction !== undefined && typeof parseScalar(given.value) === 'number')
      table.noteMisreading(device, { kind: 'unit', metric: name, field: given.field, ...correction });
  };
  if (stored === null) {
    const unit = (chosen.conversion ?? stated)?.unit;
    note(unit === undefined ? undefined : { detail: unit });
    return { given: { ...given, isNumberOnly: false }, name, unit: {} };
  }
  if (wasGuessed && stored === guess?.unit) {
    if (chosen.conversion?.convert(1) === guess.convert(1)) return named;
    note(stated && findCorrection(named, stated, stored));
    return { given, name, unit: { spelling: given.guessedUnit, conversion: guess, source: 'guess' } };
  }
  return stored === stated?.unit ? { given, name, unit: { ...chosen, conversion: stated, fault: undefined } } : named;
}

/** A value that can be converted to the stored unit needs a mapping. Any other needs its stored unit corrected. */
function findCorrection({ given, name, unit }: NamedValue, stated: SourceUnit, stored: string) {
  if (stated.unit !== stored) return { detail: stated.unit };
  const entry = toMappingEntry(given.field, name, unit.spelling);
  const [, [, detail]] = entry;
  return detail === null ? undefined : { detail, fields: Object.fromEntries([entry]) };
}
