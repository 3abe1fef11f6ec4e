import type { RuleKind } from '../../../core/detection/rules/rule-kinds.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { formatDurationText, isAmbiguousNumber, parseDurationText } from '../../format/duration-text.ts';
import type { Texts } from '../../i18n/en.ts';
import { getAtPath, withValueAtPath, type RuleDraft, type FieldPath } from './definition.ts';

export type FieldInput = 'number' | 'duration' | 'text';

/** Describes one field of the rule form. Other rule settings are editable only as JSON. */
export interface RuleFormField {
  readonly path: FieldPath;
  readonly label: keyof Texts['rule']['fields'];
  readonly input: FieldInput;
  readonly after?: 'unit' | 'unit/s' | 'm' | 'Hz';
  /** Makes the field a select. */
  readonly choices?: readonly string[];
  readonly isHalf?: boolean;
}

const half = (path: FieldPath, label: RuleFormField['label'], after?: RuleFormField['after']): RuleFormField => ({
  path,
  label,
  isHalf: true,
  ...(after && { after }),
  input: path.endsWith('_s') ? 'duration' : 'number',
});

export const DURATION_FIELD: RuleFormField = { path: 'duration_s', label: 'duration', input: 'duration' };
export const LIMIT_FIELDS = [half('limit', 'limit', 'unit'), half('clear_limit', 'clearLimit', 'unit')];
export const RANGE_FIELDS = [
  half('or_below/limit', 'lowerLimit', 'unit'),
  half('limit', 'upperLimit', 'unit'),
  DURATION_FIELD,
  half('or_below/clear_limit', 'lowerClearLimit', 'unit'),
  half('clear_limit', 'upperClearLimit', 'unit'),
];

/** The limits of the kinds with a range depend on the operator: see threshold-fields.tsx. */
export const RULE_FIELDS_BY_KIND: Readonly<Record<RuleKind, readonly RuleFormField[]>> = {
  threshold: [],
  formula: [],
  rate: [
    { path: 'when', label: 'when', input: 'text', choices: ['above', 'below', 'beyond'], isHalf: true },
    half('over_s', 'over'),
    half('limit', 'limit', 'unit/s'),
    half('clear_limit', 'clearLimit', 'unit/s'),
    DURATION_FIELD,
  ],
  deviation: [
    { path: 'measure', label: 'measure', input: 'text', choices: ['sta_lta', 'z_score'] },
    half('short_s', 'short'),
    half('long_s', 'long'),
    half('limit', 'limit'),
    half('clear_limit', 'clearLimit'),
    half('noise_floor', 'noiseFloor', 'unit'),
    half('highpass_hz', 'highpass', 'Hz'),
  ],
  absence: [{ path: 'absent_s', label: 'absent', input: 'duration' }],
  geofence: [
    { path: 'zone', label: 'zone', input: 'text', isHalf: true },
    { path: 'when', label: 'when', input: 'text', choices: ['inside', 'outside'], isHalf: true },
    DURATION_FIELD,
  ],
  quorum: [
    half('k', 'k'),
    half('fraction', 'fraction'),
    half('within_m', 'within', 'm'),
    half('window_s', 'window'),
    { path: 'clear_after_s', label: 'clearAfter', input: 'duration' },
  ],
};

/** Parses a field's input text; undefined if it is empty. Invalid text is returned as typed, for validation to reject. */
export function parseFieldText(input: FieldInput, text: string): unknown {
  const typed = text.trim();
  if (typed === '') return undefined;
  if (input === 'duration') return parseDurationText(typed) ?? typed;
  if (input === 'text' || isAmbiguousNumber(typed)) return typed;
  const number = Number(typed.replace(',', '.').replace('\u2212', '-'));
  return Number.isFinite(number) ? number : typed;
}

export function formatFieldText(input: FieldInput, value: unknown): string {
  if (value === undefined || value === null) return '';
  if (input === 'duration' && typeof value === 'number') return formatDurationText(value);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The names in a list field. The JSON editor can put anything into the draft. */
export const namesOf = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(String) : []);

interface IntensityLevel {
  readonly severity?: unknown;
  readonly intensity?: unknown;
}

/** The JSON editor can put anything into the draft. */
function intensityLevelsOf({ intensity_levels: levels }: RuleDraft): readonly IntensityLevel[] {
  return Array.isArray(levels)
    ? levels.filter((level): level is object => typeof level === 'object' && level !== null)
    : [];
}

export function intensityThresholdOf(draft: RuleDraft, severity: string): unknown {
  return intensityLevelsOf(draft).find((level) => level.severity === severity)?.intensity;
}

/**
 * Sets a severity's intensity level. Undefined removes the level, and removing the last one removes the field, because
 * an empty list is invalid.
 */
export function withIntensityThreshold(draft: RuleDraft, severity: string, intensity: unknown): RuleDraft {
  const levels = intensityLevelsOf(draft);
  const all = levels.some((level) => level.severity === severity) ? levels : [...levels, { severity }];
  const next = all.flatMap((level) => {
    if (level.severity !== severity) return [level];
    return intensity === undefined ? [] : [{ severity, intensity }];
  });
  return withValueAtPath(draft, 'intensity_levels', next.length === 0 ? undefined : next);
}

/** Whether the draft is an offline switch, which has no metrics to choose. */
export const isOfflineDraft = (draft: RuleDraft): boolean =>
  draft['kind'] === 'absence' && namesOf(getAtPath(draft, 'scope/metrics')).includes(ANY_METRIC);

export const isLimitDraft = (rule: RuleDraft): boolean => rule['limit_for'] !== undefined;
