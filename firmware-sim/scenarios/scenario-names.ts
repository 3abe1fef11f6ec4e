import { REALISTIC_SCENARIO_KINDS, type RealisticScenarioKind } from './field/field-scenario.ts';

/**
 * Field scenarios offered by `--scenario`. `quiet` and `quake` are left out in favour of `calm` and the repeating
 * `quake`.
 */
export type RealisticScenarioName = Exclude<RealisticScenarioKind, 'quiet' | 'quake'>;

const FIELD_NAMES = REALISTIC_SCENARIO_KINDS.filter(
  (kind): kind is RealisticScenarioName => kind !== 'quiet' && kind !== 'quake',
);

export const SCENARIO_NAMES = ['calm', 'quake', ...FIELD_NAMES, 'demo'] as const;
