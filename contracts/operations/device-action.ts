import { z } from 'zod';
import { singleLineSchema, timestampSchema } from '../api/common.ts';
import { tagSchema } from './fields.ts';

/** A forgotten maintenance period must not silence a device for long. */
export const MAX_MAINTENANCE_DAYS = 30;
export const MAX_DEVICES_PER_ACTION = 10_000;

export const newMaintenanceSchema = z.strictObject({
  /** At most 30 days from now. */
  ends_at: timestampSchema,
  /** If omitted for a device that is already in maintenance, its note stays. */
  note: singleLineSchema(200).nullable().optional(),
});
export type NewMaintenance = z.output<typeof newMaintenanceSchema>;

const devices = z.array(z.string().max(128)).min(1).max(MAX_DEVICES_PER_ACTION);

export const deviceActionSchema = z.discriminatedUnion('action', [
  newMaintenanceSchema.extend({ action: z.literal('start-maintenance'), devices }),
  z.strictObject({ action: z.enum(['end-maintenance', 'enable', 'disable', 'retire']), devices }),
  z.strictObject({
    action: z.literal('update'),
    devices,
    /** Null removes it. */
    site: singleLineSchema(100).nullable().optional(),
    owner: singleLineSchema(100).nullable().optional(),
    add_tags: z.array(tagSchema).max(50).optional(),
    remove_tags: z.array(tagSchema).max(50).optional(),
  }),
]);

type WithoutDevices<T> = T extends unknown ? Omit<T, 'devices'> : never;
export type DeviceAction = WithoutDevices<z.output<typeof deviceActionSchema>>;
