import { z } from 'zod';

/** An operator's note on an alert, visible to all subscribers. */
export const alertNoteSchema = z.strictObject({
  note: z
    .string()
    .regex(/^\P{Cc}*$/u, 'must be one line of at most 200 characters')
    .max(200, 'must be one line of at most 200 characters')
    .optional(),
});
export type AlertNote = z.output<typeof alertNoteSchema>;
