import type { Texts } from '../../i18n/texts.ts';
import { withMember, type Definition, type MemberPath } from './definition.ts';

/** What people fill in. The rest of a rule is in its text, below the form. */
export interface Field {
  readonly path: MemberPath;
  readonly label: keyof Texts['rule']['fields'];
  /** `words` are a list with spaces between them; `unit` is the one of the limits. */
  readonly input: 'number' | 'words' | 'text' | 'choice';
  readonly after?: 'unit' | 's' | 'm' | 'Hz';
  readonly choices?: readonly string[];
  /** Beside the one before it. */
  readonly isHalf?: boolean;
}

const METRICS: Field = { path: 'scope/metrics', label: 'metrics', input: 'words' };
const SCOPE: readonly Field[] = [
  { path: 'scope/zones', label: 'zones', input: 'words' },
  { path: 'scope/devices', label: 'devices', input: 'words' },
  { path: 'scope/tags', label: 'tags', input: 'words' },
];
const LIMITS: readonly Field[] = [
  { path: 'when', label: 'when', input: 'choice', choices: ['above', 'below', 'beyond'], isHalf: true },
  { path: 'limit', label: 'limit', input: 'number', after: 'unit', isHalf: true },
  { path: 'clear_limit', label: 'clearLimit', input: 'number', after: 'unit', isHalf: true },
  { path: 'duration_s', label: 'duration', input: 'number', after: 's', isHalf: true },
];
const UNIT: Field = { path: 'unit', label: 'unit', input: 'text' };

export const FIELDS: Readonly<Record<string, readonly Field[]>> = {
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

/** Who is watched; a quorum has the devices of its triggers. */
export const scopeOf = (kind: string): readonly Field[] => (kind === 'quorum' ? [] : SCOPE);

/** Of a field, as what was typed. Undefined for nothing. */
export function readTyped({ input }: Field, text: string): unknown {
  const typed = text.trim();
  if (input === 'words') {
    const words = typed.split(/[\s,;]+/).filter((word) => word !== '');
    return words.length === 0 ? undefined : words;
  }
  if (typed === '') return undefined;
  if (input !== 'number') return typed;
  // What is no number is sent as it is: the answer says what is wrong with it.
  const number = Number(typed.replace(',', '.').replace('\u2212', '-'));
  return Number.isNaN(number) ? typed : number;
}

export function writeTyped(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (Array.isArray(value)) return value.join(' ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

interface IntensityLevel {
  readonly severity?: unknown;
  readonly intensity?: unknown;
}

/** The JSON editor can put anything into the draft. */
function intensityLevelsOf({ intensity_levels: levels }: Definition): readonly IntensityLevel[] {
  return Array.isArray(levels)
    ? levels.filter((level): level is object => typeof level === 'object' && level !== null)
    : [];
}

export function intensityLevelOf(draft: Definition, severity: string): unknown {
  return intensityLevelsOf(draft).find((level) => level.severity === severity)?.intensity;
}

/** Empty text removes the level, and with the last one the field: a rule must not have an empty list. */
export function withIntensityLevel(draft: Definition, severity: string, text: string): Definition {
  const intensity = readTyped({ path: '', label: 'limit', input: 'number' }, text);
  const levels = intensityLevelsOf(draft);
  const all = levels.some((level) => level.severity === severity) ? levels : [...levels, { severity }];
  const next = all.flatMap((level) => {
    if (level.severity !== severity) return [level];
    return intensity === undefined ? [] : [{ severity, intensity }];
  });
  return withMember(draft, 'intensity_levels', next.length === 0 ? undefined : next);
}
