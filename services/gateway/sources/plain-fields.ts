/** Reads the fields of flat JSON and line protocol, whose senders announce nothing: each field is a metric. */
import type { FieldMap } from './decoder.ts';
import { ALARM_METRIC, mapFields, type MappingInput } from './field-mapping.ts';
import { presetOf } from './rtl-433.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import type { SourceValue } from './source.ts';

const TEMPERATURE = /temp|dew/i;
const DEGREES_SUFFIX = /_[CF]$/i;
/** These are as often a phase or a direction as a unit: `voltage_C`, `bytes_in`. */
const AMBIGUOUS_SUFFIX = /_(?:C|F|in)$/;
/** Rules look for these names, so they are written in lower case and get no prefix. */
export const USUAL_METRIC =
  /^(?:temperature|humidity|pressure|co2|battery|battery_voltage|door|smoke|water_leak|moisture|gas|carbon_monoxide)$/i;

export interface PlainField extends Pick<SourceValue, 'metric' | 'unit' | 'value'> {
  /** The name under which a person can map it. */
  readonly field: string;
  /** Added to the metric's name if another series has that name. */
  readonly series?: string;
}

/** The metric and unit that a field's name suggests. */
export function suggestMetric(field: string): Pick<SourceValue, 'metric' | 'unit'> {
  const inUsualCase = (name: string): string => (USUAL_METRIC.test(name) ? name.toLowerCase() : name);
  const name = inUsualCase(field);
  if (name === 'temperature') return { metric: name, unit: 'Cel' };
  if (DEGREES_SUFFIX.test(name) && TEMPERATURE.test(name))
    return { metric: inUsualCase(name.slice(0, -2)), unit: name.slice(-1).toUpperCase() };
  const [metric = name, unit] = AMBIGUOUS_SUFFIX.test(name) ? [] : (presetOf(name) ?? []);
  return { metric: inUsualCase(metric), unit };
}

/** Applies the mapping that was set at adoption, and reads the other fields under their suggested names. */
export function readPlainFields(
  given: readonly PlainField[],
  { device, fields = {}, time }: Pick<MappingInput, 'device' | 'time'> & { readonly fields: FieldMap | undefined },
): ReturnType<typeof mapFields> {
  const mappedNames = new Set(Object.values(fields).map(([metric]) => metric));
  const preset = given
    .filter((each) => !Object.hasOwn(fields, each.field) && isMeantAsReading(each))
    .map(({ metric, unit, series, value }) => {
      const label = series === undefined ? undefined : { text: series, mayHavePlainName: !mappedNames.has(metric) };
      const isAlarm = ALARM_METRIC.test(metric);
      // `moisture` has a unit as a measurement, but is also a leak detector's state.
      const isNumberOnly = unit !== undefined && !isAlarm;
      return { key: metric, metric, unit, label, value, time, isAlarm, isNumberOnly };
    });
  const payload = Object.fromEntries(given.map(({ field, value }) => [field, value]));
  // A text in place of a quantity gets its own reason, so it does not also count as unmapped.
  const isInPreset = (value: unknown): boolean =>
    typeof value !== 'string' || parseStateWord(value) !== undefined || preset.some((each) => each.value === value);
  return mapFields({ device, payload, fields, time, preset, isInPreset });
}

/** A text in place of a quantity is a fault of the sensor. Other texts, such as a firmware version, are no readings. */
function isMeantAsReading({ metric, unit, value }: PlainField): boolean {
  const isQuantity = unit !== undefined || USUAL_METRIC.test(metric);
  return isQuantity || parseScalar(value) !== 'text' || parseStateWord(value) !== undefined;
}
