import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { shakingSchema } from '../../core/seismology/shaking-schema.ts';
import { READING_SKIP_REASONS } from '../../core/sensor-health/skipped-readings.ts';
import { importResultSchema } from './device-files.ts';
import { timestampSchema, pageSchemaOf, tokenNameField } from './common.ts';
import { pastEarthquakesSchema } from './past-earthquakes.ts';

/** `/v1/jobs`: long-running background jobs, which can be stopped. */

export const jobKindSchema = z.enum(['rule-backtest', 'device-import', 'past-earthquakes']);
export type JobKind = z.infer<typeof jobKindSchema>;

export const jobStateSchema = z.enum(['waiting', 'running', 'done', 'failed', 'stopped']);
export type JobState = z.infer<typeof jobStateSchema>;

export const jobSchema = z.object({
  id: z.string(),
  kind: jobKindSchema,
  /** The rule id of a backtest, the file name of an import, or the place id of past earthquakes. */
  about: z.string(),
  /** Who started the job: a username or an API token. */
  by: z.string(),
  ...tokenNameField,
  state: jobStateSchema,
  /** From 0 to 1. */
  progress: z.number().min(0).max(1),
  created_at: timestampSchema,
  started_at: timestampSchema.nullable(),
  ended_at: timestampSchema.nullable(),
  problem: z.string().nullable(),
});
export type Job = z.infer<typeof jobSchema>;
/** Response of `GET /v1/jobs`, newest first. Admins see every user's jobs. */
export const jobsSchema = pageSchemaOf(jobSchema);

/** Time range of a backtest, which replays stored readings through a rule without saving it or notifying anyone. */
export const backtestPeriodSchema = z.enum(['day', 'week', 'month']);
export type BacktestPeriod = z.infer<typeof backtestPeriodSchema>;
export const startBacktestSchema = z.strictObject({
  /** Rule definition; see docs/rules.md. */
  rule: z.record(z.string(), z.unknown()),
  period: backtestPeriodSchema.default('day'),
  /** Replaces `period`, for the minutes around one event. */
  span: z
    .strictObject({ from: timestampSchema, to: timestampSchema })
    .refine(
      ({ from, to }) => Date.parse(from) < Date.parse(to) && Date.parse(to) <= Date.parse(from) + 3_600_000,
      'must end within an hour after its start',
    )
    .optional(),
});

const backtestAlertSchema = z.object({
  at: timestampSchema,
  /** Null if the alert would still be active. */
  ended_at: timestampSchema.nullable(),
  /** Device id; null for a quorum alert. */
  device: z.string().nullable(),
  severity: severitySchema,
  status: capStatusSchema,
  /** The largest value that was compared with the threshold when the alert was raised. */
  strongest: z.number().nullable(),
  unit: z.string().nullable(),
  /** The last estimate of an earthquake's magnitude. Absent for other alerts. */
  magnitude: z.number().optional(),
  magnitude_range: shakingSchema.shape.magnitude_range,
  /** Cause recorded for the matching real alert; null if there is none. */
  cause: z.string().nullable(),
  /** Whether the active version of the rule raises this alert too. */
  told_in_force: z.boolean(),
});
export type BacktestAlert = z.infer<typeof backtestAlertSchema>;

const backtestSkipSchema = z.object({
  rule: z.string(),
  /** `backlog_too_large` is a limit of the backtest. The live rule skips readings for the other reasons too. */
  reason: z.enum([...READING_SKIP_REASONS, 'backlog_too_large']),
  count: z.int(),
});
export type BacktestSkip = z.infer<typeof backtestSkipSchema>;

const untestedFormulaSchema = z.object({
  rule: z.string(),
  /** What the most complete device lacked. Empty if it had every input, but the result was undefined. */
  inputs: z.array(
    z.object({ name: z.string(), metric: z.string(), status: z.enum(['missing', 'expired', 'wrong-unit']) }),
  ),
});
export type UntestedFormula = z.infer<typeof untestedFormulaSchema>;

export const backtestResultSchema = z.object({
  kind: z.literal('rule-backtest'),
  /** Start of the replayed range. The range is shortened if it has too many readings to replay in time. */
  from: timestampSchema,
  to: timestampSchema,
  shortened: z.boolean(),
  readings: z.int(),
  /** Readings that the tested version did not evaluate. Absent from the results of earlier releases. */
  skipped: z.array(backtestSkipSchema).optional(),
  /** Present only for a formula that never had all its inputs and a result, so that a count of 0 proves nothing. */
  untested: z.array(untestedFormulaSchema).optional(),
  devices: z.int(),
  /** The active rule version used for comparison; null for a new rule. */
  version_in_force: z.int().nullable(),
  /** Total number of alerts; `told` and `no_longer_told` list only the newest. */
  count: z.int(),
  count_in_force: z.int(),
  told: z.array(backtestAlertSchema),
  /** Alerts that the active version raises and the tested version does not. */
  no_longer_told: z.array(backtestAlertSchema),
  /** Values for choosing a threshold: the peak per step or, for rules that compute a measure, per alert. */
  peaks: z.array(z.object({ at: timestampSchema, value: z.number() })),
});
export type BacktestResult = z.infer<typeof backtestResultSchema>;

/** Response of `GET /v1/jobs/{id}`. Results are retained for a day. */
export const jobDetailsSchema = jobSchema.extend({
  result: z.discriminatedUnion('kind', [backtestResultSchema, importResultSchema, pastEarthquakesSchema]).nullable(),
});
export type JobDetails = z.infer<typeof jobDetailsSchema>;
export type JobResult = NonNullable<JobDetails['result']>;
