import { z } from 'zod';
import { newDeviceKeySchema } from './keys.ts';
import {
  deviceClassSchema,
  deviceNameSchema,
  deviceIdInputSchema,
  INCOMPLETE_POSITION_ERROR,
  hasCompletePosition,
  positionFields,
  capStatusInputSchema,
  tagsSchema,
} from './fields.ts';

const MAX_LABEL_LENGTH = 100;

/** Editable device fields. Omitted fields stay unchanged. */
const description = {
  class: deviceClassSchema.optional(),
  /** Display name; an empty string removes it. */
  name: deviceNameSchema.nullable().optional(),
  site: z.string().max(MAX_LABEL_LENGTH).nullable().optional(),
  owner: z.string().max(MAX_LABEL_LENGTH).nullable().optional(),
  /** Highest CAP status of alerts about this device. */
  status: capStatusInputSchema.optional(),
  tags: tagsSchema.optional(),
  ...positionFields,
};

export const newDeviceSchema = z
  .strictObject({
    device: deviceIdInputSchema,
    ...description,
    keys: z.array(newDeviceKeySchema).default([]),
  })
  .refine(hasCompletePosition, INCOMPLETE_POSITION_ERROR);
export type NewDevice = z.output<typeof newDeviceSchema>;

const INTERVAL = 'must be whole seconds, from 1 to 2592000 (30 days)';
/** How often a device is expected to report. Null: learned from its messages. */
export const reportIntervalSchema = z.int(INTERVAL).min(1, INTERVAL).max(2_592_000, INTERVAL).nullable();

export const deviceUpdateSchema = z
  .strictObject({
    ...description,
    /** Null for both removes the position. */
    lat: positionFields.lat.nullable(),
    lon: positionFields.lon.nullable(),
    report_interval_s: reportIntervalSchema.optional(),
  })
  .refine(({ lat, lon }) => (lat === null) === (lon === null), INCOMPLETE_POSITION_ERROR)
  .refine(hasCompletePosition, INCOMPLETE_POSITION_ERROR);
export type DeviceUpdate = z.output<typeof deviceUpdateSchema>;
