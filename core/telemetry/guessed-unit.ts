/** The units that the gateway assumes for a plain sender's values if the message states none. */

const GUESSED_UNITS: ReadonlyMap<string, string> = new Map([
  ['temperature', 'Cel'],
  ['temp', 'Cel'],
  ['humidity', '%RH'],
  ['moisture', '%'],
]);
const STATE_METRIC = /^(?:door|smoke|water_leak|gas|carbon_monoxide)(?:_|$)/;

interface UnmappedValue {
  readonly metric: string;
  readonly guessedUnit?: string | undefined;
}

export const guessUnit = (metric: string): string | undefined => GUESSED_UNITS.get(metric.toLowerCase());

/** The guess for a value that is mapped to `metric` without a unit. A mapping that renames nothing turns the guess off. */
export function guessMappedUnit(own: UnmappedValue, metric: string): string | undefined {
  if (metric === own.metric || STATE_METRIC.test(metric)) return undefined;
  const byName = guessUnit(metric);
  // A thermostat's range of targets says more than a name.
  if (byName === 'Cel' && own.guessedUnit === 'degF') return own.guessedUnit;
  return byName ?? own.guessedUnit;
}
