import { z } from 'zod';
import { explainInvalidDeviceName } from '../../core/detection/rules/rule-validation.ts';

const durationError = 'must be a duration of more than 0 seconds';

export const muteRequestSchema = z.strictObject({
  /** Duration in seconds. */
  for_s: z
    .number({
      error: ({ input }) => (input === undefined ? 'is required: the duration of the mute in seconds' : durationError),
    })
    .positive(durationError)
    .max(3.2e9, 'must be at most 100 years'),
  /** Mutes only these devices; omit for all. */
  devices: z
    .array(
      z.string().superRefine((device, context) => {
        const problem = explainInvalidDeviceName(device);
        if (problem !== undefined) context.addIssue(problem);
      }),
    )
    .min(1)
    .optional(),
});
export type MuteRequest = z.output<typeof muteRequestSchema>;
