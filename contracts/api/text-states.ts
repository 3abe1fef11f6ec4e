import { z } from 'zod';
import { timestampSchema } from './common.ts';

export const textStatesQuerySchema = z.object({ from: timestampSchema, to: timestampSchema });
export type TextStatesQuery = z.infer<typeof textStatesQuerySchema>;

/** Response of `GET /v1/devices/{id}/metrics/{metric}/states`. */
export const textStatesSchema = z.object({
  items: z
    .array(z.object({ value: z.string(), from: timestampSchema, to: timestampSchema }))
    .describe('Oldest first. A text lasts until the next one, and at most a day after it was last sent.'),
  truncated: z.boolean().describe('The range has too many readings or changes, so the oldest are left out.'),
});
export type TextStates = z.infer<typeof textStatesSchema>;
