import { z } from 'zod';
import { weeklyScheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { limitLevelSchema } from '../../core/detection/rules/limit-fields.ts';
import { timestampSchema } from './common.ts';
import { deviceIdSchema } from './devices.ts';
import { healthQuerySchema } from './health.ts';
import { limitSchema, savedLimitSchema } from './limits.ts';

const notifiedChannelSchema = z.object({
  name: z.string().nullable().describe('Null for a viewer, and for a channel of other zones.'),
  kind: z.enum(['email', 'push', 'webhook']).describe('Every other channel type counts as `webhook`.'),
  people: z.int().describe('The accounts that it reaches; 0 for a fixed destination.'),
  failing: z.boolean(),
  schedule: weeklyScheduleSchema.optional(),
  summary_at: z.string().optional().describe('Present if the route sends only a daily summary.'),
  after_s: z.number().optional().describe('Present for an escalation step.'),
});
export type NotifiedChannel = z.infer<typeof notifiedChannelSchema>;

const notifiedSchema = z.object({
  channels: z.array(notifiedChannelSchema),
  uncovered_minutes: z.int().describe('Minutes of a week in which no working channel is notified at once.'),
});
export type Notified = z.infer<typeof notifiedSchema>;

/** Response of `GET /v1/devices/{id}/metrics/{metric}/alerting`. */
export const metricAlertingSchema = z.object({
  limit: limitSchema.nullable().describe('The nearest limit.'),
  levels: z
    .array(
      z.object({
        limit_for: limitLevelSchema,
        devices: z.int().describe("The caller's devices at this level that have sent the metric."),
        limit: limitSchema.nullable().describe('The enabled limit that is set at this level.'),
      }),
    )
    .describe("The nearest first. The site is left out if the device has none among the caller's zones."),
  other_rules: z
    .array(
      z.object({
        id: z.string(),
        headline: z.string(),
        band: z
          .object({ min: z.number().nullable(), max: z.number().nullable() })
          .nullable()
          .describe("What a threshold rule allows, in the metric's unit."),
        duration_s: z.number().nullable().describe('The delay of a threshold rule.'),
        muted_until: timestampSchema.optional().describe('Present while it is muted for this device.'),
      }),
    )
    .describe('The rules that watch the value in addition to the limit.'),
  notified: notifiedSchema.nullable().describe('Who gets the alerts of the limit; null if it raises none.'),
});
export type MetricAlerting = z.infer<typeof metricAlertingSchema>;

export const limitCheckQuerySchema = healthQuerySchema.extend({
  preview: deviceIdSchema.optional().describe('Adds `preview`: what the limit would mean for this device.'),
});

const limitPreviewSchema = z.object({
  backtest_rule: z.record(z.string(), z.unknown()).describe('The limit as a rule for this device only, to backtest.'),
  first_reading_at: timestampSchema.nullable().describe("Of the device's metric, within the last seven days."),
  notified: notifiedSchema,
  watched: z
    .object({
      total: z.int(),
      outside: z.int(),
      unchecked: z.int(),
      outside_names: z.array(z.string()).describe('The first few.'),
    })
    .optional()
    .describe(
      'For a site or all devices: how many it would watch, and how many of their latest readings are beyond it.',
    ),
});
export type LimitPreview = z.infer<typeof limitPreviewSchema>;

export const checkedLimitSchema = savedLimitSchema.extend({
  preview: limitPreviewSchema.optional().describe('Left out for an exemption and for the offline switch.'),
});
export type CheckedLimit = z.infer<typeof checkedLimitSchema>;
