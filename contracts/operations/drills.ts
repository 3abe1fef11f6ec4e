import { z } from 'zod';
import { scheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { channelsOfRoute, audienceSchema } from './routes.ts';

/** Dates go on into the next month where this one has no such day. */
function isInCalendar(local: string): boolean {
  const ms = Date.parse(`${local}Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(local);
}

/** What operators say of a drill by any way. */
export const newDrillSchema = z.strictObject({
  name: z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(100)
    .regex(/^\P{Cc}*$/u, 'is one line, without control characters'),
  to: audienceSchema,
  /** The first one that works. */
  channels: channelsOfRoute,
  time_zone: scheduleSchema.shape.time_zone,
  /** On the clocks of the time zone; left out: now. */
  at: z
    .string()
    .regex(/^\d{4}-\d{2}-\d{2}T([01]\d|2[0-3]):[0-5]\d$/, 'is a date and a time of day, such as 2026-03-02T11:00')
    .refine(isInCalendar, 'is no day of the calendar')
    .optional(),
  /** Whoever wakes people says so. */
  at_night: z.boolean().default(false),
  lasts_s: z.int().min(60).max(86_400).default(600),
});
export type NewDrill = z.output<typeof newDrillSchema>;
