import { z } from 'zod';
import { recordedTextSchema, timestampSchema } from './common.ts';

/** Voids: readings that an admin has deleted. They stay in storage, so a void can be undone. */

export const MAX_VOIDS_PER_SERIES = 200;
export const MAX_VOID_REASON_LENGTH = 500;

const boundsFields = {
  /** A whole minute. Null if the void deletes the metric: it then covers all readings before `to`. */
  from: timestampSchema.nullable(),
  /** A whole minute, exclusive. */
  to: timestampSchema,
};

export const voidSchema = z.object({
  id: z.int(),
  device: z.string(),
  metric: z.string(),
  unit: z.string().nullable(),
  ...boundsFields,
  reason: z.string(),
  /** The author's actor name, such as `operator:ana`. */
  by: z.string(),
  /** Current name of the author's account, followed by that of the token if one was used. */
  name: z.string().nullable(),
  recorded_at: timestampSchema,
});
export type ReadingVoid = z.infer<typeof voidSchema>;

export const voidCheckSchema = z.object({
  ...boundsFields,
  unit: z.string().nullable(),
  /** The stored readings that no other void hides yet. `min` and `max` are calibrated, and null without numbers. */
  readings: z.int(),
  min: z.number().nullable(),
  max: z.number().nullable(),
  /** The device's alerts in that time, on any metric. They stay. */
  alerts: z.int(),
  /** If it deletes the metric, the ids of the rules that go on watching it. */
  watched_by: z.array(z.string()),
  warnings: z.array(z.string()),
});
export type VoidCheck = z.infer<typeof voidCheckSchema>;

export const addedVoidSchema = voidSchema.extend(voidCheckSchema.shape);
export type AddedVoid = z.infer<typeof addedVoidSchema>;

const boundSchema = z.iso
  .datetime({ offset: true, error: 'must be a time with its offset, such as 2026-11-22T10:00:00Z' })
  .refine((time) => time >= '1970', 'must be in 1970 or later');

const selectionFields = {
  metric: z.string().min(1).max(64),
  /** Give both bounds, or neither to delete the metric. They are widened to whole minutes, and `to` is exclusive. */
  from: boundSchema.optional(),
  to: boundSchema.optional(),
};
const reasonSchema = recordedTextSchema(MAX_VOID_REASON_LENGTH);

export const newVoidSchema = z.strictObject({ ...selectionFields, reason: reasonSchema });
export type NewVoid = z.infer<typeof newVoidSchema>;

/** A preview needs no reason. */
export const voidSelectionSchema = z.strictObject({
  ...selectionFields,
  reason: z.string().max(MAX_VOID_REASON_LENGTH).optional(),
});
export type VoidSelection = Omit<NewVoid, 'reason'>;
