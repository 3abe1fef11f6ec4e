/** Decides each value's unit: a person's mapping, else what the message states, else a guess from the field's name. */
import type { UnitSource } from '../../../contracts/protocol/gateway.ts';
import { parseSourceUnit, type SourceUnit } from '../../../core/telemetry/source-units.ts';
import type { MetricState } from './device-state.ts';
import { quote, type SourceValue } from './source.ts';

const ZERO_CELSIUS_K = 273.15;
const KELVIN_AS_CELSIUS: SourceUnit = {
  stated: 'K',
  unit: 'Cel',
  convert: (kelvin) => Number((kelvin - ZERO_CELSIUS_K).toFixed(10)),
};

export interface ChosenUnit {
  /** As its source spells it. A mapping may name state texts instead. */
  readonly spelling?: string | undefined;
  /** Undefined if the value is stored without a unit. */
  readonly conversion?: SourceUnit | undefined;
  readonly source?: UnitSource | undefined;
  /** Why a number in this unit cannot be stored. */
  readonly fault?: string | undefined;
  /** Why the unit is in doubt. */
  readonly warning?: string | undefined;
}

/** @param known the value's metric, if it has had a reading */
export function chooseUnit(given: SourceValue, known: MetricState | undefined): ChosenUnit {
  const { field, mappedUnit, guessedUnit } = given;
  // An announcement that loses its unit does not change what the sensor measures.
  const stated = given.unit || known?.sourceUnit;
  if (typeof mappedUnit === 'string') return chooseMappedUnit(field, mappedUnit, stated);
  if (stated === undefined) {
    if (guessedUnit === undefined) return mappedUnit === null ? { source: 'mapping' } : {};
    return { spelling: guessedUnit, conversion: parseSourceUnit(guessedUnit), source: 'guess' };
  }
  if (guessedUnit === undefined) return chooseStatedUnit(given, stated);
  const conversion = convertToQuantity(stated, guessedUnit);
  if (conversion !== undefined) return { spelling: stated, conversion, source: 'message' };
  const fault = `The unit ${quote(stated)} does not fit ${quote(field)}. Correct it in the sender, or map the field to a metric and unit.`;
  return { spelling: stated, source: 'message', fault };
}

/** Returns undefined unless `stated` is a unit of the quantity that `expected` measures. */
export function convertToQuantity(stated: string, expected: string): SourceUnit | undefined {
  const conversion = parseSourceUnit(stated);
  const target = parseSourceUnit(expected)?.unit;
  if (conversion?.unit === 'K' && target === 'Cel') return KELVIN_AS_CELSIUS;
  if (conversion?.unit === '%' && target === '%RH') return { ...conversion, unit: target };
  return conversion?.unit === target ? conversion : undefined;
}

function chooseStatedUnit({ field, isMappable }: SourceValue, stated: string): ChosenUnit {
  const conversion = parseSourceUnit(stated);
  const chosen = { spelling: stated, conversion, source: 'message' } as const;
  // Announcements have many units that SenML lacks, such as `lqi`, and no mapping could correct them.
  if (conversion !== undefined || isMappable !== true) return chosen;
  const warning = `The unit ${quote(stated)} of ${quote(field)} is unknown, so its value is stored without one.`;
  return { ...chosen, warning };
}

function chooseMappedUnit(field: string, mapped: string, stated: string | undefined): ChosenUnit {
  const conversion = parseSourceUnit(mapped);
  const chosen = { spelling: mapped, conversion, source: 'mapping' } as const;
  if (conversion === undefined || stated === undefined || parseSourceUnit(stated) === undefined) return chosen;
  if (convertToQuantity(stated, mapped)?.convert(1) === conversion.convert(1)) return chosen;
  const warning = `${quote(field)} is read in ${quote(mapped)}, as its mapping says, but the message states ${quote(stated)}. Check the mapping.`;
  return { ...chosen, warning };
}
