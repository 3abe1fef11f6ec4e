import { z } from 'zod';
import { METRIC_SKIP_REASONS } from '../../core/detection/rules/skip-reason.ts';
import { timestampSchema } from './common.ts';
import { displayUnitField } from './metrics.ts';
import { ruleDefinitionSchema, ruleValidationResultSchema } from './zones-and-rules.ts';

/** Body of `POST /v1/rule-sets` and `POST /v1/rule-sets/checks`, such as the `rules` of a template. */
export const ruleSetSchema = z.strictObject({ rules: z.array(ruleDefinitionSchema).min(1).max(20) });

export const addedRuleSetSchema = z.object({
  applied: z.array(z.string()),
  warnings: z.array(z.object({ rule: z.string(), warning: z.string() })),
});

const quorumReadinessSchema = z.object({
  /** Whether enough independent stations are online and healthy now. */
  reachable: z.boolean(),
  /** Devices with a position that feed the trigger rules. */
  stations: z.int(),
  required: z.int(),
  /** Why the quorum cannot be reached, and the fix. Null if it can. */
  obstacle: z.string().nullable(),
});
export type QuorumReadiness = z.infer<typeof quorumReadinessSchema>;

const skippedDeviceSchema = z.object({
  device: z.string(),
  name: z.string().nullable(),
  metric: z.string(),
  unit: z.string().nullable(),
  reason: z.enum(METRIC_SKIP_REASONS),
});
export type SkippedDevice = z.infer<typeof skippedDeviceSchema>;

const watchedDevicesSchema = z.object({
  /** Up to ten, those outside the limits first. Values include calibration offsets. */
  items: z.array(
    z.object({
      device: z.string(),
      name: z.string().nullable(),
      latest: z
        .object({
          metric: z.string(),
          unit: z.string().nullable(),
          ...displayUnitField,
          value: z.union([z.number(), z.string(), z.boolean()]),
          at: timestampSchema,
        })
        .nullable(),
      /** The current result of a formula, whose `latest` is null. Omitted if it is unknown. */
      result: z.number().optional(),
      is_outside: z.boolean(),
    }),
  ),
  total: z.int(),
  /** How many devices are outside the limits of a threshold or formula rule, and how many were not compared with them. */
  outside: z.int(),
  unchecked: z.int(),
  /** For a formula: how many of the compared devices have an unknown result. */
  unknown: z.int().optional(),
  /** For a formula: how many of `total` have never sent an input that it needs. Omitted if there are none. */
  incomplete: z.int().optional(),
  /** Devices in the scope whose readings the rule cannot use, and up to ten of them. Omitted if there are none. */
  skipped: z.object({ total: z.int(), items: z.array(skippedDeviceSchema) }).optional(),
});
export type WatchedDevices = z.infer<typeof watchedDevicesSchema>;

/** One item for each rule, in order. `quorum` is omitted for other kinds, and while the fleet's state is unknown. */
export const ruleSetCheckSchema = z.object({
  items: z.array(
    ruleValidationResultSchema.extend({
      quorum: quorumReadinessSchema.optional(),
      watched: watchedDevicesSchema.optional(),
    }),
  ),
});
export type RuleSetCheck = z.infer<typeof ruleSetCheckSchema>;
