import { z } from 'zod';
import { explainDeviceName } from '../../core/detection/rules/rule-validation.ts';

const forError = 'must be a duration of more than 0 seconds';

/** Nobody is told of what a rule finds, for a time. */
export const muteRequestSchema = z.strictObject({
  /** How long, seconds. */
  for_s: z
    .number({
      error: ({ input }) => (input === undefined ? 'is required: the duration of the mute in seconds' : forError),
    })
    .positive(forError),
  /** Of these devices alone; left out for all. */
  devices: z
    .array(
      z.string().superRefine((device, context) => {
        const mistake = explainDeviceName(device);
        if (mistake !== undefined) context.addIssue(mistake);
      }),
    )
    .min(1)
    .optional(),
});
export type MuteRequest = z.output<typeof muteRequestSchema>;
