/** A recurrence is the alerts of one rule and device that follow each other closely: a value that keeps crossing its limit. */
import { z } from 'zod';

/** From this crossing on, people get one message for all. */
export const FIRST_GROUPED_CROSSING = 3;

export const recurrenceAcknowledgementSchema = z.object({
  by: z.string(),
  at_us: z.int().optional(),
  until_us: z.int().optional().describe('While a crossing is active, at most its raise plus the window'),
});

/** Every transition of the second and later crossings has these. An alert that becomes a new alarm loses them. */
export const recurrenceFieldsSchema = z.object({
  recurrence: z.string().optional().describe('The id of the first alert of a value that keeps crossing its limit'),
  crossing: z.int().optional().describe('The number of this alert in its recurrence'),
  first_crossing_us: z.int().optional().describe('When the first alert of the recurrence was raised'),
  recurrence_window_s: z.number().optional().describe('The recurrence ends after this long without a crossing'),
  settles_us: z.int().optional().describe('On a clear that another crossing may follow: when the recurrence ends'),
  incident_acknowledged: recurrenceAcknowledgementSchema
    .optional()
    .describe('The acknowledgement of an earlier crossing, which stops reminders and escalations to people'),
});
export type RecurrenceFields = z.infer<typeof recurrenceFieldsSchema>;
