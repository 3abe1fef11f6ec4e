import { FIELD_KINDS, type FieldKind } from './field/field-scenario.ts';

/**
 * Field scenarios offered by `--scenario`. `quiet` and `quake` are left out in favour of `calm` and the repeating
 * `quake`.
 */
export type FieldScenarioName = Exclude<FieldKind, 'quiet' | 'quake'>;

const FIELD_NAMES = FIELD_KINDS.filter((kind): kind is FieldScenarioName => kind !== 'quiet' && kind !== 'quake');

export const SCENARIOS = ['calm', 'quake', ...FIELD_NAMES, 'demo'] as const;
