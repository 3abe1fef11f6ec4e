import { z } from 'zod';
import { pageQuerySchema, pageSchemaOf, repeatableQueryParam, staleSchema, timestampSchema } from './common.ts';
import { metricDisplayFields } from './metrics.ts';

/** Latest values: `/v1/readings/latest`. */

const MAX_FILTER_VALUES = 200;
const filterSchema = repeatableQueryParam(z.string().max(64), MAX_FILTER_VALUES).optional();

export const latestReadingsQuerySchema = pageQuerySchema.extend({
  device: filterSchema.describe('Device ids. Each filter can be repeated, and then matches any of its values.'),
  tag: filterSchema,
  zone: filterSchema,
  metric: filterSchema,
  format: z
    .enum(['json', 'prometheus'])
    .default('json')
    .describe('`prometheus` returns all series that are not stale, without pages.'),
});
export type LatestReadingsQuery = z.output<typeof latestReadingsQuerySchema>;

const latestReadingSchema = z.object({
  device: z.string(),
  metric: z.string(),
  ...metricDisplayFields,
  /** A number includes the calibration offset that was in force at its time. */
  value: z.union([z.number(), z.boolean(), z.string()]),
  unit: z.string().nullable(),
  time: timestampSchema,
  stale: staleSchema,
});
export type LatestReading = z.infer<typeof latestReadingSchema>;

export const latestReadingsSchema = pageSchemaOf(latestReadingSchema);
