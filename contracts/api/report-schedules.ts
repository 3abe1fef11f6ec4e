import { z } from 'zod';
import { weeklyScheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { REPORT_PERIODS } from '../../core/records/report-period.ts';
import { emailSchema } from '../operations/account.ts';
import { timestampSchema } from './common.ts';
import { deviceIdSchema } from './devices.ts';
import { MAX_REPORT_DEVICES } from './records.ts';

const MAX_RECIPIENTS = 20;
const languageSchema = z.enum(['en', 'es']);
const nameSchema = z.string().regex(/^\P{Cc}{1,128}$/u, 'must be one line of at most 128 characters');

export const newReportScheduleSchema = z.strictObject({
  /** The report covers these devices, those with one of the tags and those of the sites. Without any, it covers all devices. */
  devices: z.array(deviceIdSchema).max(MAX_REPORT_DEVICES).default([]),
  tags: z.array(nameSchema).max(20).default([]),
  /** Site ids. An edit that omits this keeps the schedule's sites. */
  sites: z.array(nameSchema).max(MAX_REPORT_DEVICES).optional(),
  period: z.enum(REPORT_PERIODS),
  /** Both default to the installation's. */
  time_zone: weeklyScheduleSchema.shape.time_zone.optional(),
  language: languageSchema.optional(),
  /** Id of an email channel. */
  channel: nameSchema,
  recipients: z
    .array(emailSchema)
    .min(1, 'must have at least one email address')
    .max(MAX_RECIPIENTS, `must have at most ${MAX_RECIPIENTS} addresses`),
});
export type NewReportSchedule = z.output<typeof newReportScheduleSchema>;

export const reportScheduleSchema = z.object({
  id: z.string(),
  devices: z.array(z.string()),
  tags: z.array(z.string()),
  sites: z.array(z.string()),
  period: z.enum(REPORT_PERIODS),
  time_zone: z.string(),
  language: languageSchema,
  /** Null if the channel has been removed. */
  channel: z.string().nullable(),
  recipients: z.array(z.string()),
  /** The author's actor name, such as `operator:ana`. Reports are built with this author's permissions. */
  created_by: z.string(),
  next_at: timestampSchema,
  last_sent_at: timestampSchema.nullable(),
  /** Emails that the mail server has not accepted yet. */
  waiting: z.int(),
  /** Why a report has not reached every recipient. */
  failure: z.string().nullable(),
});
export type ReportSchedule = z.infer<typeof reportScheduleSchema>;

export const reportSchedulesSchema = z.object({ items: z.array(reportScheduleSchema), default_time_zone: z.string() });
