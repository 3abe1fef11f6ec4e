import { z } from 'zod';
import { timestampSchema } from './common.ts';
import { displayUnitField, metricDisplayFields } from './metrics.ts';
import { boundSchema, consumptionFields, timeZoneNameSchema } from './records.ts';

/** Meters: `/v1/devices/{id}/metrics/{metric}/consumption` and `…/restarts`. */

export const MAX_CONSUMPTION_DAYS = { hour: 31, day: 3 * 366, month: 10 * 366 };

const perSchema = z.enum(['hour', 'day', 'month']);

export const consumptionQuerySchema = z.strictObject({
  per: perSchema.default('day'),
  from: boundSchema
    .optional()
    .describe(
      'A time, or the first day. Defaults to one day, 30 days or 12 months up to `to`. Rounded down to an hour.',
    ),
  to: boundSchema.optional().describe('A time (exclusive), or the last day. Defaults to now. Rounded up to an hour.'),
  time_zone: timeZoneNameSchema.optional().describe("Defaults to the installation's."),
});
export type ConsumptionQuery = z.output<typeof consumptionQuerySchema>;

export const consumptionSchema = z.object({
  device: z.string(),
  metric: z.string(),
  unit: z.string().nullable(),
  ...metricDisplayFields,
  per: perSchema,
  time_zone: z.string(),
  ...consumptionFields,
  items: z
    .array(z.object({ from: timestampSchema, to: timestampSchema, ...consumptionFields }))
    .describe(
      'The local hours, days or months that have begun, oldest first. The range may cut the first and the last.',
    ),
});
export type Consumption = z.infer<typeof consumptionSchema>;

export const newRestartSchema = z.strictObject({
  at: timestampSchema
    .optional()
    .describe('When the meter was changed, to within an hour. Leave it out if the new meter has not reported yet.'),
});
export type NewRestart = z.output<typeof newRestartSchema>;

export const restartQuerySchema = z.strictObject({ at: timestampSchema.describe('As in the reply that recorded it.') });

const meterReadingSchema = z.object({ at: timestampSchema, value: z.number() });

export const addedRestartSchema = z.object({
  device: z.string(),
  metric: z.string(),
  unit: z.string().nullable(),
  ...displayUnitField,
  at: timestampSchema.describe('The time of a jump within an hour of the given time, or else the given time.'),
  old_meter: meterReadingSchema.nullable().describe('The last reading before `at`.'),
  new_meter: meterReadingSchema.nullable().describe('The next reading; null until it has arrived.'),
});
export type AddedRestart = z.infer<typeof addedRestartSchema>;
