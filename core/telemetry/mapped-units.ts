import { parseSourceUnit } from './source-units.ts';

interface SensorValue {
  readonly metric: string;
  readonly field?: string | undefined;
  readonly stated_unit?: string | undefined;
}

type Mapping = Readonly<Record<string, readonly [metric: string, unit: string | null]>>;

/** The name under which a sensor's value is stored. */
export function mappedNameOf({ metric, field = metric }: SensorValue, fields: Mapping | null): string {
  const mapping = new Map(Object.entries(fields ?? {}));
  return (mapping.get(field) ?? mapping.get(metric))?.[0] ?? metric;
}

/** The unit that a sensor states for each of its metrics, by the name that the mapping gives it. The mapping's unit wins. */
export function statedUnitsOf(values: readonly SensorValue[], fields: Mapping | null): ReadonlyMap<string, string> {
  const units = new Map<string, string>();
  for (const value of values) {
    if (value.stated_unit !== undefined) units.set(mappedNameOf(value, fields), value.stated_unit);
  }
  for (const [metric, spelling] of Object.values(fields ?? {})) {
    const unit = parseSourceUnit(spelling ?? '')?.stated;
    if (unit !== undefined) units.set(metric, unit);
  }
  // People read a ratio as a percentage or in ppm.
  return new Map([...units].filter(([, unit]) => unit !== '/'));
}
