/** Schema fragments shared by several rule kinds. */
import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../alerts/alert.ts';
import { isKnownUnit, suggestUnit } from '../../telemetry/unit-conversion.ts';
import { muteWindowSchema, weeklyScheduleSchema } from './active-hours.ts';

export const ruleIdSchema = z.string().regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'lower case letters, digits and hyphens');
export const METRIC_NAME_PATTERN = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;
export const metricNameSchema = z.string().regex(METRIC_NAME_PATTERN, 'not a metric name');
export const ZONE_ID_PATTERN = /^[a-z0-9][a-z0-9-]{0,63}$/;
export const TAG_PATTERN = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;
export const zoneIdSchema = z.string().regex(ZONE_ID_PATTERN, 'lower case letters, digits and hyphens');

/** Device selectors. A device must match every list that is present; without any, the rule applies to all devices. */
const deviceSelectors = {
  devices: z.array(z.string()).optional(),
  zones: z.array(z.string()).optional(),
  tags: z.array(z.string()).optional(),
};
const scopeSchema = z.strictObject({ metrics: z.array(metricNameSchema).min(1).max(16), ...deviceSelectors });
/** In place of an absence rule's metrics: the device's last message, and each metric that another rule watches. */
export const ANY_METRIC = '*';
export const absenceScopeSchema = z.strictObject({
  metrics: z
    .array(
      z.string().refine((name) => name === ANY_METRIC || metricNameSchema.safeParse(name).success, 'not a metric name'),
    )
    .min(1)
    .max(16),
  ...deviceSelectors,
});
export const deviceScopeSchema = z.strictObject(deviceSelectors);

/** CAP 1.2 texts and codes for the rule's alerts. */
const capSchema = z.strictObject({
  category: z.enum(['Geo', 'Met', 'Safety', 'Fire', 'Env', 'Infra', 'Other']).default('Other'),
  event: z.string().min(1).max(160).optional(),
  response_type: z
    .enum(['Shelter', 'Evacuate', 'Prepare', 'Execute', 'Avoid', 'Monitor', 'Assess', 'None'])
    .default('Monitor'),
  description: z.string().max(4000).optional(),
  instruction: z.string().max(4000).optional(),
  expires_after_s: z.number().positive().max(604_800).default(3600),
  /** Radius of the CAP area around the alert's position. */
  radius_m: z.number().positive().max(2_000_000).optional(),
});

/** Fields of every rule. */
export const commonRuleFields = {
  id: ruleIdSchema,
  version: z.int().positive(),
  enabled: z.boolean().default(true),
  severity: severitySchema,
  status: capStatusSchema.default('Actual'),
  headline: z.string().min(1).max(160),
  schedule: weeklyScheduleSchema.optional(),
  mutes: z
    .array(muteWindowSchema)
    .max(100, 'at most 100: remove some with unmute, or list several devices in one mute')
    .default([]),
  cap: capSchema.optional(),
};

/** Fields of every per-device rule. */
export const deviceRuleFields = {
  ...commonRuleFields,
  /** `trigger`: the rule raises no alert; its detections are votes in quorums. */
  emits: z.enum(['alert', 'trigger']).default('alert'),
  /** Interval at which an active alert is published again. */
  repeat_every_s: z.number().min(1).max(604_800).optional(),
};

const flappingSchema = z.strictObject({
  raises: z.int().min(2).max(20),
  within_s: z.number().positive().max(604_800),
});

/** Fields of the rules whose condition is raised and cleared by readings. */
export const conditionFields = {
  /** The condition must hold this long before the alert is raised, in event time. */
  duration_s: z.number().nonnegative().default(0),
  /** Every metric that alarmed must stay within the clear limit this long before the alert is cleared, in event time. */
  clear_after_s: z.number().nonnegative().default(0),
  /**
   * An alert that was raised `raises` times within `within_s` clears only after staying within the clear limit for
   * `within_s`.
   */
  flapping: flappingSchema.optional(),
  /**
   * Readings are buffered until the device sends one that is this much newer, or nothing for this long, and are then
   * evaluated in time order. 0 evaluates each on arrival. Above 60, buffering stays at a minute and the value is the
   * maximum age of a reading on arrival.
   */
  lateness_s: z.number().nonnegative().max(604_800, 'at most 604800, which is a week').default(0),
};

export const UNIT_ADVICE = 'use one such as Cel, hPa, ppm or km/h';

export const unitSchema = z.string().refine(isKnownUnit, {
  error: ({ input }) => {
    const suggestion = suggestUnit(String(input));
    return suggestion === undefined ? `unknown unit; ${UNIT_ADVICE}` : `write ${suggestion}`;
  },
});

/** Fields of the rules that read numeric metrics. */
export const numericRuleFields = {
  ...deviceRuleFields,
  ...conditionFields,
  scope: scopeSchema,
  /** Unit of the limits and of reported values. Defaults to the metric's primary SenML unit. */
  unit: unitSchema.optional(),
};

const levelLimits = {
  limit: z.number(),
  /** Recovery threshold (hysteresis): the alert clears only on the safe side of this value. */
  clear_limit: z.number(),
};

export const thresholdFields = {
  /** `beyond`: the absolute value is above the limit, for quantities that swing around zero. */
  when: z.enum(['above', 'below', 'beyond']),
  ...levelLimits,
  /** Additional severities, each with its own limits. The alert has the highest one reached. */
  levels: z
    .array(z.strictObject({ severity: severitySchema, ...levelLimits }))
    .max(4)
    .default([]),
};

export const rangeFields = {
  /**
   * Makes a rule with `when: above` a range rule, which also alerts below this limit. `levels` apply only above. With
   * another `when`, which an edit in release 0.2.0 may have left, it is ignored.
   */
  or_below: z.strictObject(levelLimits).optional(),
};

interface RuleLimits {
  readonly when: string;
  readonly limit: number;
  readonly clear_limit: number;
  readonly levels: readonly { readonly limit: number; readonly clear_limit: number }[];
}

/** Adds the checks that clear limits and level limits are on the correct side of the rule's limit. */
export function withThresholdChecks<T extends z.ZodType<RuleLimits>>(schema: T): T {
  return schema.superRefine((rule, context) => {
    const isFarther = (a: number, b: number): boolean => (rule.when === 'below' ? a < b : a > b);
    const explainClearLimit = (limit: number): string =>
      `the recovery threshold must be ${rule.when === 'below' ? 'at least' : 'at most'} the threshold, ${limit}`;
    if (isFarther(rule.clear_limit, rule.limit)) {
      context.addIssue({
        code: 'custom',
        path: ['clear_limit'],
        message: explainClearLimit(rule.limit),
      });
    }
    for (const [index, level] of rule.levels.entries()) {
      const issue = (field: string, message: string): void =>
        context.addIssue({ code: 'custom', path: ['levels', index, field], message });
      if (isFarther(level.clear_limit, level.limit)) issue('clear_limit', explainClearLimit(level.limit));
      if (isFarther(rule.limit, level.limit))
        issue('limit', 'the limit of a level must be at or beyond the limit of the rule');
    }
  });
}
