import { z } from 'zod';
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

/** One item for each rule, in order. `quorum` is omitted for other kinds, and while the fleet's state is unknown. */
export const ruleSetCheckSchema = z.object({
  items: z.array(ruleValidationResultSchema.extend({ quorum: quorumReadinessSchema.optional() })),
});
export type RuleSetCheck = z.infer<typeof ruleSetCheckSchema>;
