import { z } from 'zod';
import { momentSchema } from './parts.ts';
import { troubleSchema } from './platform.ts';

/**
 * `problem`: an alert would be missed, late or lost. `unknown`: it cannot be checked. `setup`: a step that a new installation
 * has not taken yet. `warning`: alerts get through, with less coverage or reserve.
 */
const levelSchema = z.enum(['problem', 'unknown', 'setup', 'warning']);
const answerSchema = z.enum(['yes', 'no', 'unknown']);

export const healthQuerySchema = z.object({ language: z.enum(['en', 'es'], 'is en or es').default('en') });

export const healthFindingSchema = z.object({
  /** Such as `shared-votes`; docs/health.md lists them. Later releases add more. */
  code: z.string(),
  level: levelSchema,
  /** Null if it concerns the whole installation. */
  subject: z.object({ type: z.enum(['rule', 'route', 'channel', 'zone']), id: z.string() }).nullable(),
  title: z.string(),
  cause: z.string(),
  fix: z.string(),
  since: momentSchema.nullable(),
  /** The same finding as `GET /v1/troubles` has it, for the kinds that carry data. */
  details: troubleSchema.optional(),
});
export type HealthFinding = z.infer<typeof healthFindingSchema>;

/** `GET /v1/health` */
export const healthSchema = z.object({
  /** The worst level among the findings. */
  status: z.enum(['ok', ...levelSchema.options]),
  checked_at: momentSchema,
  /** When a test reading last passed the whole pipeline; null for never. */
  probed_at: momentSchema.nullable(),
  /** The worst first, at most 100. */
  findings: z.array(healthFindingSchema),
  finding_count: z.int(),
  /** Each enabled rule that raises alerts. */
  rules: z.array(
    z.object({
      id: z.string(),
      can_fire: answerSchema,
      /** `stream`: no route matches, and the installation is declared stream-only. */
      notifies: z.enum([...answerSchema.options, 'stream']),
    }),
  ),
});
export type Health = z.infer<typeof healthSchema>;
