/** Decides whether a value is a counter: a meter's running total, of which people want to see the increase. */

/** The evidence, in the order of its precedence. */
export interface CounterChoices {
  readonly chosenCounter?: boolean | null | undefined;
  /** From the sensor's `state_class`. */
  readonly announcedCounter?: boolean | null | undefined;
}

interface Candidate extends CounterChoices {
  readonly name: string;
  /** The stored unit. */
  readonly unit: string | null;
}

/** Stored units that measure energy or gas and water, and are usually totals. */
const METER_UNITS: ReadonlySet<string | null> = new Set(['J', 'm3', 'VAs', 'vars']);
/** Stored units that are as often a level or a head count. */
const AMBIGUOUS_UNITS: ReadonlySet<string | null> = new Set(['l', 'count']);
const METER_NAME = /total|meter|pulse|^water$/i;
const LEVEL_NAME = /level|remain|left|capacity|stored|available|content|charge_state|forecast|estimate/i;
/** What a tank or a battery holds, unless the name also says that it is a total. */
const STORE_NAME = /tank|batt/i;
/** Such a value already is the consumption of a period. */
const PERIOD_NAME = /today|yesterday|daily|hourly|weekly|monthly|yearly|period|last_|previous/i;

export function isCounter({ name, unit, chosenCounter, announcedCounter }: Candidate): boolean {
  return chosenCounter ?? announcedCounter ?? looksLikeCounter(name, unit);
}

function looksLikeCounter(name: string, unit: string | null): boolean {
  if (LEVEL_NAME.test(name) || PERIOD_NAME.test(name)) return false;
  if (METER_NAME.test(name)) return METER_UNITS.has(unit) || AMBIGUOUS_UNITS.has(unit);
  return METER_UNITS.has(unit) && !STORE_NAME.test(name);
}
