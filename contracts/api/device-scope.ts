import { z } from 'zod';
import { repeatableQueryParam } from './common.ts';
import { displayUnitField } from './metrics.ts';

export const MAX_SCOPE_QUERY_NAMES = 100;
const names = repeatableQueryParam(z.string().max(128), MAX_SCOPE_QUERY_NAMES).optional();

/** Query of `GET /v1/device-scope`. As in a rule's scope, a device must match every list that is given. */
export const deviceScopeQuerySchema = z.object({ device: names, tag: names, zone: names, metric: names });
export type DeviceScopeQuery = z.infer<typeof deviceScopeQuerySchema>;

export const deviceScopeSummarySchema = z.object({
  /** Number of devices that match `device`, `tag` and `zone`. */
  devices: z.int(),
  /** How many of them have sent one of the metrics in `metric`, or any metric without that filter. */
  sending: z.int(),
  /** Metrics of the matching devices, the most common first; at most 1,000. */
  metrics: z.array(
    z.object({
      name: z.string(),
      /** What most sensors call it, if its name cannot spell that. */
      label: z.string().optional(),
      /** The most common primary SenML unit. */
      unit: z.string().nullable(),
      ...displayUnitField,
      /** A secondary unit in which a metric of this name has been sent, such as `cm` for `m`. */
      sent_unit: z.string().optional(),
      /** False for booleans and texts. */
      numeric: z.boolean(),
      devices: z.int(),
    }),
  ),
  /** Tags of the matching devices, the most common first; at most 1,000. */
  tags: z.array(z.object({ name: z.string(), devices: z.int() })),
  /** Sites of the matching devices, the most common first; at most 1,000. */
  sites: z.array(z.object({ name: z.string(), devices: z.int() })).optional(),
});
export type DeviceScopeSummary = z.infer<typeof deviceScopeSummarySchema>;
