import { z } from 'zod';
import { recordedTextSchema, timestampSchema } from './common.ts';
import { unitSchema } from './limits.ts';

/** How people see a metric: `/v1/devices/{id}/metrics/{metric}`. */

export const MAX_METRIC_LABEL_LENGTH = 60;

export const displayUnitField = {
  display_unit: z
    .string()
    .optional()
    .describe('The unit in which people read the value. Its numbers here are in `unit`.'),
};

export const labelsSchema = z.record(z.string(), z.string()).describe('What people see instead of these metric names.');

/** Accompany a metric's name in replies. */
export const metricDisplayFields = {
  label: z.string().optional().describe('What people see instead of the name. Omitted if there is none.'),
  hidden: z.literal(true).optional().describe('Omitted unless the metric is hidden.'),
  counter: z.literal(true).optional().describe("Omitted unless the metric is a meter's running total."),
  ...displayUnitField,
};

export const metricChangeSchema = z.strictObject({
  label: recordedTextSchema(MAX_METRIC_LABEL_LENGTH).nullable().optional().describe('Null removes the label.'),
  hidden: z.boolean().optional(),
  counter: z
    .boolean()
    .nullable()
    .optional()
    .describe("Whether it is a meter's running total. Null removes the choice."),
  display_unit: unitSchema
    .nullable()
    .optional()
    .describe('The unit in which people read the value. Null removes the choice.'),
  merged_into: z
    .string()
    .max(64)
    .nullable()
    .optional()
    .describe('The metric whose charts show the readings of this one up to now. Null undoes the merge.'),
});
export type MetricChange = z.output<typeof metricChangeSchema>;

export const metricMergeSchema = z.object({ metric: z.string(), merged_into: z.string(), merged_at: timestampSchema });
export type MetricMerge = z.infer<typeof metricMergeSchema>;

export const changedMetricSchema = z.object({
  device: z.string(),
  metric: z.string(),
  label: z.string().nullable(),
  hidden: z.boolean(),
  counter: metricDisplayFields.counter,
  ...displayUnitField,
  merged_into: z.string().nullable(),
  merged_at: timestampSchema.nullable(),
  watched_by: z.array(z.string()).describe('If this request merged the metric, the ids of the rules that watch it.'),
  warnings: z.array(z.string()),
});
export type ChangedMetric = z.infer<typeof changedMetricSchema>;
