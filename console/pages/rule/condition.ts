/** Edits of a threshold rule's condition that touch several fields at once. This module must not use the DOM. */
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { BOOLEAN_LIMIT } from '../../../core/detection/rules/plan-limits.ts';
import { getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';

export const OPERATORS = ['range', 'above', 'below', 'beyond', 'isTrue', 'isFalse'] as const;
export type Operator = (typeof OPERATORS)[number];

export const isBooleanOperator = (operator: Operator): boolean => operator === 'isTrue' || operator === 'isFalse';

/** @param mayBeBoolean false shows a limit of 0.5 as a number */
export function operatorOf(draft: RuleDraft, mayBeBoolean: boolean): Operator {
  const { when, limit, clear_limit: clearLimit, unit, levels = [], or_below: lower } = draft;
  if (when === 'beyond') return when;
  if (when !== 'below' && lower !== undefined) return 'range';
  const hasLevels = Array.isArray(levels) && levels.length > 0;
  const isBoolean = mayBeBoolean && limit === BOOLEAN_LIMIT && clearLimit === limit && unit === undefined && !hasLevels;
  if (when === 'below') return isBoolean ? 'isFalse' : 'below';
  return isBoolean ? 'isTrue' : 'above';
}

export function withOperator(draft: RuleDraft, from: Operator, to: Operator): RuleDraft {
  const { or_below: lower, limit, clear_limit: clearLimit, levels: _levels, ...rest } = draft;
  if (isBooleanOperator(to)) {
    const when = to === 'isTrue' ? 'above' : 'below';
    return withValueAtPath({ ...rest, when, limit: BOOLEAN_LIMIT, clear_limit: BOOLEAN_LIMIT }, 'unit', undefined);
  }
  const when = to === 'range' ? 'above' : to;
  const range = to === 'range' ? { or_below: lower ?? {} } : {};
  if (isBooleanOperator(from)) return { ...rest, when, ...range };
  if (from === 'range' && to === 'below') return Object.assign({ ...rest, when }, lower);
  if (from === 'below' && to === 'range') return { ...rest, when, or_below: { limit, clear_limit: clearLimit } };
  if ((from === 'below') === (to === 'below'))
    return { ...withValueAtPath(draft, 'or_below', undefined), when, ...range };
  // The direction is reversed: the recovery threshold changes sides, and the levels no longer lie beyond the limit.
  const mirrored = typeof limit === 'number' && typeof clearLimit === 'number' ? round(2 * limit - clearLimit) : limit;
  return { ...rest, when, limit, clear_limit: mirrored };
}

/**
 * Sets a limit, and moves its recovery threshold along with it.
 * @param baseline supplies the distance between the two while the draft's limit is not a number
 */
export function withLimit(draft: RuleDraft, path: string, limit: unknown, baseline: RuleDraft): RuleDraft {
  const next = withValueAtPath(draft, path, limit);
  if (typeof limit !== 'number') return next;
  const clearPath = path.replace(/limit$/, 'clear_limit');
  const gapIn = (rule: RuleDraft): number | undefined => {
    const [from, to] = [getAtPath(rule, path), getAtPath(rule, clearPath)];
    return typeof from === 'number' && typeof to === 'number' ? Math.abs(to - from) : undefined;
  };
  const gap = gapIn(draft) ?? (baseline['unit'] === draft['unit'] ? gapIn(baseline) : undefined) ?? 0;
  const isLower = path.startsWith('or_below') || draft['when'] === 'below';
  return withValueAtPath(next, clearPath, round(isLower ? limit + gap : limit - gap));
}

/** Sets the unit. A threshold rule's limits are converted, so that it keeps its meaning. */
export function withUnit(draft: RuleDraft, unit: string | undefined, metricUnit: string | undefined): RuleDraft {
  const [from, to] = [typeof draft['unit'] === 'string' ? draft['unit'] : metricUnit, unit ?? metricUnit];
  const converter = from && to && draft['kind'] === 'threshold' ? converterBetween(from, to) : undefined;
  const next = withValueAtPath(draft, 'unit', unit);
  if (!converter) return next;
  const convert = (value: unknown, name = ''): unknown => {
    if (typeof value === 'number') return name.endsWith('limit') ? round(converter.convert(value)) : value;
    if (Array.isArray(value)) return value.map((level) => convert(level));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, convert(inner, field)]));
  };
  return convert(next) as RuleDraft;
}

/** Removes floating-point noise. */
const round = (value: number): number => Number(value.toPrecision(10));
