import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { importResultSchema } from './device-files.ts';
import { momentSchema, pageOf } from './parts.ts';

/** `/v1/jobs`: what takes long runs beside everything else, and can be stopped. */

export const jobKindSchema = z.enum(['rule-backtest', 'device-import']);
export type JobKind = z.infer<typeof jobKindSchema>;

export const jobStateSchema = z.enum(['waiting', 'running', 'done', 'failed', 'stopped']);
export type JobState = z.infer<typeof jobStateSchema>;

export const jobSchema = z.object({
  id: z.string(),
  kind: jobKindSchema,
  /** The rule, or the name of the file. */
  about: z.string(),
  /** The handle of who asked for it, or the id of a machine token. */
  by: z.string(),
  state: jobStateSchema,
  /** From 0 to 1. */
  progress: z.number().min(0).max(1),
  created_at: momentSchema,
  started_at: momentSchema.nullable(),
  ended_at: momentSchema.nullable(),
  /** Why it has failed. */
  problem: z.string().nullable(),
});
export type Job = z.infer<typeof jobSchema>;
/** `GET /v1/jobs`: the newest first; admins see those of all. */
export const jobsSchema = pageOf(jobSchema);

/** `POST /v1/rules/backtests`: what a rule would have told. It need not be stored, and nobody is alerted. */
export const backtestPeriodSchema = z.enum(['day', 'week', 'month']);
export type BacktestPeriod = z.infer<typeof backtestPeriodSchema>;
export const startBacktestSchema = z.strictObject({
  /** By docs/rules.md. */
  rule: z.record(z.string(), z.unknown()),
  period: backtestPeriodSchema.default('day'),
});

const toldAlertSchema = z.object({
  at: momentSchema,
  /** Null while it would still be active. */
  ended_at: momentSchema.nullable(),
  /** The device, or null for several that agreed. */
  device: z.string().nullable(),
  severity: severitySchema,
  status: capStatusSchema,
  /** What was compared with the limit when it was told, at most, and its unit. */
  strongest: z.number().nullable(),
  unit: z.string().nullable(),
  /** The last estimate of an earthquake's magnitude. Absent for other alerts. */
  magnitude: z.number().optional(),
  /** What somebody has said that it was, where it was told; null as long as nobody has. */
  cause: z.string().nullable(),
  /** Whether the version in force tells it too; of one that it alone tells: false, and `only_in_force`. */
  told_in_force: z.boolean(),
});
export type ToldAlert = z.infer<typeof toldAlertSchema>;

export const backtestResultSchema = z.object({
  kind: z.literal('rule-backtest'),
  /** What was looked at: shorter than asked for where more readings are stored than can be read in good time. */
  from: momentSchema,
  to: momentSchema,
  shortened: z.boolean(),
  readings: z.int(),
  devices: z.int(),
  /** The version that it is compared with; null for a rule that is new. */
  version_in_force: z.int().nullable(),
  /** All there would have been; `told` and `no_longer_told` have the newest of them. */
  count: z.int(),
  count_in_force: z.int(),
  told: z.array(toldAlertSchema),
  /** What the version in force tells, and this one does not. */
  no_longer_told: z.array(toldAlertSchema),
  /** By which a limit can be set: the strongest value in each step, or of rules that compute a measure that of each alert. */
  peaks: z.array(z.object({ at: momentSchema, value: z.number() })),
});
export type BacktestResult = z.infer<typeof backtestResultSchema>;

/** `GET /v1/jobs/{id}`; results are kept for a day. */
export const jobDetailsSchema = jobSchema.extend({
  result: z.discriminatedUnion('kind', [backtestResultSchema, importResultSchema]).nullable(),
});
export type JobDetails = z.infer<typeof jobDetailsSchema>;
export type JobResult = NonNullable<JobDetails['result']>;
