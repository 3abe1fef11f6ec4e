import { z } from 'zod';
import { pageQuerySchema, pageSchemaOf, repeatableQueryParam, timestampSchema } from './common.ts';

/** A period in which a device's readings are stored but raise no alerts. */
export const maintenanceSchema = z.object({
  starts_at: timestampSchema,
  /** The planned end, or the actual one if the period was ended early. */
  ends_at: timestampSchema,
  note: z.string().nullable(),
  /** Who started it, as in the audit log: `operator:ana`. */
  started_by: z.string(),
});
export type Maintenance = z.infer<typeof maintenanceSchema>;

/** Query of `GET /v1/maintenance-periods`: periods that overlap `from` to `to`, newest first. */
export const maintenancePeriodsQuerySchema = pageQuerySchema.extend({
  device: repeatableQueryParam(z.string().max(128), 100).optional(),
  from: timestampSchema.optional(),
  to: timestampSchema.optional(),
});
export const maintenancePeriodSchema = maintenanceSchema.extend({ device: z.string() });
export type MaintenancePeriod = z.infer<typeof maintenancePeriodSchema>;
export const maintenancePeriodsSchema = pageSchemaOf(maintenancePeriodSchema);
