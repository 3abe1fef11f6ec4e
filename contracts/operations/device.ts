import { z } from 'zod';
import { newKeySchema } from './keys.ts';
import {
  deviceClassSchema,
  deviceNameSchema,
  deviceSchema,
  HALF_POSITION,
  hasWholePosition,
  positionMembers,
  statusSchema,
  tagsSchema,
} from './members.ts';

/** What operators say of a device. What is left out stays as it is. */
const description = {
  class: deviceClassSchema.optional(),
  /** What people call it; empty for none. */
  name: deviceNameSchema.nullable().optional(),
  site: z.string().nullable().optional(),
  owner: z.string().nullable().optional(),
  /** What alerts about it are at most. */
  status: statusSchema.optional(),
  tags: tagsSchema.optional(),
  ...positionMembers,
};

export const newDeviceSchema = z
  .strictObject({
    device: deviceSchema,
    ...description,
    /** Which it signs with. */
    keys: z.array(newKeySchema).default([]),
  })
  .refine(hasWholePosition, HALF_POSITION);
export type NewDevice = z.output<typeof newDeviceSchema>;

const INTERVAL = 'must be whole seconds, from 1 to 2592000 (30 days)';
/** How often a device is expected to report. Null: learned from its messages. */
export const reportIntervalSchema = z.int(INTERVAL).min(1, INTERVAL).max(2_592_000, INTERVAL).nullable();

export const deviceChangeSchema = z
  .strictObject({ ...description, report_interval_s: reportIntervalSchema.optional() })
  .refine(hasWholePosition, HALF_POSITION);
export type DeviceChange = z.output<typeof deviceChangeSchema>;
