/** The fields that make a rule a limit: one of a chain from all devices to a site to a device, of which the nearest applies. */
import { z } from 'zod';
import { DAY_S, HOUR_S } from '../../time/units.ts';
import { ruleIdSchema } from './rule-parts.ts';

export const limitLevelSchema = z.enum(['all', 'site', 'device']);

/** The sliding window of a limit on consumption. */
export const limitPeriodSchema = z.enum(['hour', 'day']);
export type LimitPeriod = z.infer<typeof limitPeriodSchema>;
export const LIMIT_PERIOD_S: Readonly<Record<LimitPeriod, number>> = { hour: HOUR_S, day: DAY_S };

/** Drops the noise of a division by the window, and of the multiplication back. */
const AMOUNT_DIGITS = 14;

/** The amount that a rate comes to in a limit's window. */
export const amountOf = (perS: number, per: LimitPeriod): number =>
  Number((perS * LIMIT_PERIOD_S[per]).toPrecision(AMOUNT_DIGITS));

export const limitFields = {
  /** Makes the rule a limit, which overrides broader limits on its metric. `scope` must name that site or device, or neither. */
  limit_for: limitLevelSchema.optional(),
  /** Replaces them, but watches nothing. */
  exempt: z.boolean().optional(),
  /** Ids of ordinary rules that a device's limit also replaces for that device. */
  overrides: z.array(ruleIdSchema).max(100).optional(),
};

interface LimitParts extends z.infer<z.ZodObject<typeof limitFields>> {
  readonly emits: string;
  readonly status: string;
  readonly scope: Readonly<Partial<Record<'metrics' | 'devices' | 'zones' | 'tags', readonly string[] | undefined>>>;
}

const SCOPE_OF_LEVEL = {
  all: { zones: undefined, devices: undefined, advice: 'a limit for all devices names no devices, zones or tags' },
  site: { zones: 1, devices: undefined, advice: 'a limit for a site names that site in zones, and no devices or tags' },
  device: { zones: undefined, devices: 1, advice: 'a limit for a device names that device, and no zones or tags' },
} as const;

export function checkLimitFields(rule: LimitParts, context: z.RefinementCtx): void {
  const refuse = (message: string, ...path: string[]): void => context.addIssue({ code: 'custom', path, message });
  const { limit_for: level, scope } = rule;
  if (rule.overrides !== undefined && level !== 'device') refuse('needs limit_for: device', 'overrides');
  if (rule.exempt === true && level !== 'site' && level !== 'device')
    refuse('needs limit_for: site or device', 'exempt');
  if (level === undefined) return;
  const { zones, devices, advice } = SCOPE_OF_LEVEL[level];
  if (scope.zones?.length !== zones || scope.devices?.length !== devices || scope.tags !== undefined)
    refuse(advice, 'scope');
  if (scope.metrics?.length !== 1) refuse('a limit has one metric: set a limit for each', 'scope', 'metrics');
  if (rule.emits !== 'alert') refuse('a limit must emit alerts', 'emits');
  if (rule.status !== 'Actual') refuse('a limit must have the status Actual', 'status');
}
