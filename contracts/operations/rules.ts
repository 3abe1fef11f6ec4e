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
    .refine((seconds) => Date.now() + seconds * 1000 < Date.UTC(10_000, 0), 'must end before the year 10000'),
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
