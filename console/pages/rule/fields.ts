import type { Texts } from '../../i18n/texts.ts';
import { withValueAtPath, type RuleDraft, type FieldPath } from './definition.ts';

/** Describes one field of the rule form. Other rule settings are editable only as JSON. */
export interface RuleFormField {
  readonly path: FieldPath;
  readonly label: keyof Texts['rule']['fields'];
  /** `words` is a space-separated list. */
  readonly input: 'number' | 'words' | 'text' | 'choice';
  readonly after?: 'unit' | 's' | 'm' | 'Hz';
  readonly choices?: readonly string[];
  readonly isHalf?: boolean;
}

const METRICS: RuleFormField = { path: 'scope/metrics', label: 'metrics', input: 'words' };
const SCOPE: readonly RuleFormField[] = [
  { path: 'scope/zones', label: 'zones', input: 'words' },
  { path: 'scope/devices', label: 'devices', input: 'words' },
  { path: 'scope/tags', label: 'tags', input: 'words' },
];
const LIMITS: readonly RuleFormField[] = [
  { path: 'when', label: 'when', input: 'choice', choices: ['above', 'below', 'beyond'], isHalf: true },
  { path: 'limit', label: 'limit', input: 'number', after: 'unit', isHalf: true },
  { path: 'clear_limit', label: 'clearLimit', input: 'number', after: 'unit', isHalf: true },
  { path: 'duration_s', label: 'duration', input: 'number', after: 's', isHalf: true },
];
const UNIT: RuleFormField = { path: 'unit', label: 'unit', input: 'text' };

export const RULE_FIELDS_BY_KIND: Readonly<Record<string, readonly RuleFormField[]>> = {
  threshold: [METRICS, ...LIMITS, UNIT],
  rate: [METRICS, { path: 'over_s', label: 'over', input: 'number', after: 's' }, ...LIMITS, UNIT],
  deviation: [
    METRICS,
    { path: 'measure', label: 'measure', input: 'choice', choices: ['sta_lta', 'z_score'] },
    { path: 'short_s', label: 'short', input: 'number', after: 's', isHalf: true },
    { path: 'long_s', label: 'long', input: 'number', after: 's', isHalf: true },
    { path: 'limit', label: 'limit', input: 'number', isHalf: true },
    { path: 'clear_limit', label: 'clearLimit', input: 'number', isHalf: true },
    { path: 'noise_floor', label: 'noiseFloor', input: 'number', isHalf: true },
    { path: 'highpass_hz', label: 'highpass', input: 'number', after: 'Hz', isHalf: true },
  ],
  absence: [METRICS, { path: 'absent_s', label: 'absent', input: 'number', after: 's' }],
  geofence: [
    { path: 'zone', label: 'zone', input: 'text', isHalf: true },
    { path: 'when', label: 'when', input: 'choice', choices: ['inside', 'outside'], isHalf: true },
    { path: 'duration_s', label: 'duration', input: 'number', after: 's' },
  ],
  quorum: [
    { path: 'triggers', label: 'triggers', input: 'words' },
    { path: 'k', label: 'k', input: 'number', isHalf: true },
    { path: 'fraction', label: 'fraction', input: 'number', isHalf: true },
    { path: 'within_m', label: 'within', input: 'number', after: 'm', isHalf: true },
    { path: 'window_s', label: 'window', input: 'number', after: 's', isHalf: true },
    { path: 'clear_after_s', label: 'clearAfter', input: 'number', after: 's' },
  ],
};

/** The fields that select a rule's devices. A quorum has none: it uses the devices of its trigger rules. */
export const scopeFieldsOf = (kind: string): readonly RuleFormField[] => (kind === 'quorum' ? [] : SCOPE);

/** Parses a field's input text; undefined if it is empty. */
export function parseFieldText({ input }: RuleFormField, text: string): unknown {
  const typed = text.trim();
  if (input === 'words') {
    const words = typed.split(/[\s,;]+/).filter((word) => word !== '');
    return words.length === 0 ? undefined : words;
  }
  if (typed === '') return undefined;
  if (input !== 'number') return typed;
  // Non-numeric text is sent as typed, so that the API's validation error explains it.
  const number = Number(typed.replace(',', '.').replace('\u2212', '-'));
  return Number.isNaN(number) ? typed : number;
}

export function formatFieldText(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (Array.isArray(value)) return value.join(' ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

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
 * Sets a severity's intensity level. Empty text removes the level, and removing the last one removes the field, because
 * an empty list is invalid.
 */
export function withIntensityThreshold(draft: RuleDraft, severity: string, text: string): RuleDraft {
  const intensity = parseFieldText({ path: '', label: 'limit', input: 'number' }, text);
  const levels = intensityLevelsOf(draft);
  const all = levels.some((level) => level.severity === severity) ? levels : [...levels, { severity }];
  const next = all.flatMap((level) => {
    if (level.severity !== severity) return [level];
    return intensity === undefined ? [] : [{ severity, intensity }];
  });
  return withValueAtPath(draft, 'intensity_levels', next.length === 0 ? undefined : next);
}
