import { z } from 'zod';
import { limitSchema } from './limits.ts';

const celsius = z.number().min(-273).max(2000);

/** Body of `PUT /v1/devices/{id}/limits` and of its check. */
export const setLimitsSchema = z.strictObject({
  metric: z.string().max(64),
  /** The allowed temperatures in °C; null exempts the device from limits and range rules. */
  range: z
    .strictObject({ min: celsius, max: celsius })
    .refine(({ min, max }) => min < max, { path: ['min'], error: 'must be less than max' })
    .nullable(),
  at_once: z
    .boolean()
    .optional()
    .describe(
      'Whether the rule must alert on the first reading outside the range, or must wait. If omitted, it keeps the delay of the rule that it replaces, or else waits 10 minutes.',
    ),
  /** The alert title. */
  headline: z.string().min(1).max(160).optional(),
});
export type SetLimits = z.infer<typeof setLimitsSchema>;

export const limitChangesSchema = z.object({
  /** `created`: the device gets a limit of its own. `joined`: that limit changes. Only earlier releases report the others. */
  changes: z.array(
    z.object({
      rule: z.string(),
      headline: z.string(),
      change: z.enum(['created', 'joined', 'left', 'narrowed', 'disabled']),
    }),
  ),
});
export type LimitChanges = z.infer<typeof limitChangesSchema>;

export const limitsCheckSchema = limitChangesSchema.extend({
  warnings: z.array(z.string()),
  /** Whether an absence rule watches the metric. */
  detects_silence: z.boolean(),
});

export const deviceLimitsSchema = z.object({
  items: z.array(
    z.object({
      metric: z.string(),
      /** The values, in the metric's unit, that no enabled threshold rule alerts on; null if there is no such rule. */
      band: z.object({ min: z.number().nullable(), max: z.number().nullable() }).nullable(),
      at_once: z.literal(true).optional().describe('Present if a rule with both limits alerts without a delay.'),
      detects_silence: z.boolean(),
      muted_until: z.iso
        .datetime()
        .optional()
        .describe('Present while a rule that watches it is muted for this device'),
      limit: limitSchema.nullable().describe('The nearest limit. Ordinary rules may narrow the band further.'),
    }),
  ),
  offline: limitSchema.nullable().describe('The nearest offline switch.'),
});
export type DeviceLimits = z.infer<typeof deviceLimitsSchema>;
