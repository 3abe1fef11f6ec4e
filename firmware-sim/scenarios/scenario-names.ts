import { FIELD_SCENARIO_KINDS, type FieldScenarioKind } from './field/field-scenario.ts';

/**
 * Field scenarios offered by `--scenario`. `quiet` and `quake` are left out in favour of `calm` and the repeating
 * `quake`.
 */
export type FieldScenarioName = Exclude<FieldScenarioKind, 'quiet' | 'quake'>;

const FIELD_NAMES = FIELD_SCENARIO_KINDS.filter(
  (kind): kind is FieldScenarioName => kind !== 'quiet' && kind !== 'quake',
);

export const SCENARIOS = ['calm', 'quake', ...FIELD_NAMES, 'demo'] as const;
