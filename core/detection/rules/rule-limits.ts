/** The limits of a threshold rule as a range of allowed values, for charts, tiles and alert texts. */
import { z } from 'zod';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { hasTrait } from './rule-kinds.ts';
import type { Rule } from './rule.ts';

export interface RuleBound {
  /** A value beyond this raises the alert. */
  readonly limit: number;
  /** Recovery threshold. */
  readonly clearLimit: number;
}

export interface RuleLimits {
  readonly metrics: readonly string[];
  /** Unit of the bounds; undefined if they are in the metric's primary SenML unit. */
  readonly unit: string | undefined;
  readonly lower: RuleBound | undefined;
  readonly upper: RuleBound | undefined;
}

const boundSchema = z.object({ limit: z.number(), clear_limit: z.number() });
/** Not strict, so that it accepts both a parsed rule and a `definition` from the API of any release. */
const limitFieldsSchema = boundSchema.extend({
  kind: z.literal('threshold'),
  scope: z.object({ metrics: z.array(z.string()) }),
  unit: z.string().optional(),
  when: z.enum(['above', 'below', 'beyond']),
  or_below: boundSchema.optional(),
});

const toBound = ({ limit, clear_limit: clearLimit }: z.infer<typeof boundSchema>): RuleBound => ({ limit, clearLimit });

/** Returns undefined for other rule kinds, whose limits do not apply to the readings themselves. */
export function ruleLimits(definition: unknown): RuleLimits | undefined {
  const rule = limitFieldsSchema.safeParse(definition).data;
  if (rule === undefined) return undefined;
  const common = { metrics: rule.scope.metrics, unit: rule.unit };
  const bound = toBound(rule);
  if (rule.when === 'below') return { ...common, lower: bound, upper: undefined };
  if (rule.when === 'above') return { ...common, lower: rule.or_below && toBound(rule.or_below), upper: bound };
  return { ...common, lower: { limit: -bound.limit, clearLimit: -bound.clearLimit }, upper: bound };
}

/** Converts limits to the unit of a series. Undefined if the units are incompatible, so that the rule ignores it. */
export function convertRuleLimits(limits: RuleLimits, unit: string | null): RuleLimits | undefined {
  if (limits.unit === undefined || unit === null || limits.unit === unit) return limits;
  const converter = converterBetween(limits.unit, unit);
  if (converter === undefined) return undefined;
  const convert = (bound: RuleBound | undefined): RuleBound | undefined =>
    bound && { limit: converter.convert(bound.limit), clearLimit: converter.convert(bound.clearLimit) };
  return { ...limits, unit, lower: convert(limits.lower), upper: convert(limits.upper) };
}

/** Whether a value, or a limit in an alert's evidence, belongs to the lower side of a range rule. */
export function isOnLowerSide(
  rule: {
    readonly when: string;
    readonly clear_limit: number;
    readonly or_below?: { readonly clear_limit: number } | undefined;
  },
  value: number,
): boolean {
  return (
    rule.when === 'above' && rule.or_below !== undefined && value < (rule.or_below.clear_limit + rule.clear_limit) / 2
  );
}

/** A rule's `when` for an alert whose evidence names this limit: `below` if it is the lower end of a range. */
export function comparisonOf(rule: Extract<Rule, { readonly when: string }>, crossedLimit = NaN) {
  return hasTrait(rule, 'hasRange') && isOnLowerSide(rule, crossedLimit) ? 'below' : rule.when;
}
