import { z } from 'zod';
import { capStatusSchema, evidenceSchema, severitySchema, transitionKindSchema } from '../../core/alerts/alert.ts';
import type { RuleState } from '../../core/detection/engine/evaluate.ts';

/** Optional fields of a rule's state in the detection checkpoint: queued axes, late readings, and the status of its alert. */

const transitionSchema = z.object({
  kind: transitionKindSchema,
  atUs: z.int(),
  severity: severitySchema,
  evidence: evidenceSchema,
  position: z.object({ lat: z.number(), lon: z.number() }).optional(),
});
const excursion = z.object({ sinceUs: z.number(), peak: transitionSchema, current: transitionSchema }).optional();
const pairs = z.array(z.tuple([z.number(), z.number()]));
const untilUs = z.number();

const catchUpSchema = z.object({
  untilUs,
  timeUs: z.number(),
  arrivedUs: z.number(),
  liveFromUs: z.number().optional(),
  excursion,
});

/**
 * Schema of the fields that were added to a rule's state after release 38b2dba.
 * @param thresholdState schema of a threshold rule's state
 */
export function ruleStateExtensionsSchema(thresholdState: z.ZodType<RuleState>) {
  const backfillSchema = z.object({
    state: thresholdState,
    fromUs: z.number(),
    newestUs: z.number(),
    untilUs,
    excursion,
  });
  return z.object({
    raisedAs: capStatusSchema.optional(),
    axes: z.record(z.string(), z.object({ unit: z.string().optional(), samples: pairs })).optional(),
    late: z
      .object({
        catchUp: catchUpSchema.optional(),
        backfill: backfillSchema.optional(),
        reported: z.object({ spans: pairs, activeSinceUs: z.number().optional() }),
      })
      .optional(),
  });
}
