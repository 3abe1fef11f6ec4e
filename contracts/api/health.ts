import { z } from 'zod';
import { timestampSchema } from './common.ts';
import { limitInputSchema } from './limits.ts';
import { systemProblemSchema } from './platform.ts';

/**
 * `problem`: an alert would be missed, late or lost. `unknown`: the check could not run. `setup`: a pending setup step.
 * `warning`: alerts are delivered, but with reduced coverage or redundancy. `info`: a planned state that needs no action.
 */
const levelSchema = z.enum(['problem', 'unknown', 'setup', 'warning', 'info']);
const verdictSchema = z.enum(['yes', 'no', 'unknown']);

export const healthQuerySchema = z.object({ language: z.enum(['en', 'es'], 'must be en or es').default('en') });

export const healthFindingSchema = z.object({
  /** Finding code, such as `shared-votes`; see core/health/finding.ts. Later releases add more. */
  code: z.string(),
  level: levelSchema,
  /** Null if the finding concerns the entire installation. */
  subject: z.object({ type: z.enum(['rule', 'route', 'channel', 'zone', 'gateway']), id: z.string() }).nullable(),
  title: z.string(),
  cause: z.string(),
  fix: z.string(),
  /** The devices that the texts can name. A text that starts with one must not be capitalised. */
  device_names: z.array(z.string()).optional(),
  since: timestampSchema.nullable(),
  /** For `rule-muted`: when the mute ends. */
  until: timestampSchema.optional(),
  /** For a limit: the ways to end the finding. `input` is the body for `PUT /v1/limits`, and `limit` its numbers as text. */
  repairs: z
    .array(z.object({ action: z.enum(['meant', 'keep', 'refit']), limit: z.string(), input: limitInputSchema }))
    .optional(),
  /** The finding in the format of `GET /v1/troubles`, for the kinds that carry data. */
  details: systemProblemSchema.optional(),
});
export type HealthFinding = z.infer<typeof healthFindingSchema>;

export const healthResponseSchema = z.object({
  /** The worst level among the findings; `ok` if all are `info`. */
  status: z.enum(['ok', ...levelSchema.exclude(['info']).options]),
  checked_at: timestampSchema,
  /** Time of the last successful end-to-end probe; null if there was none. */
  probed_at: timestampSchema.nullable(),
  /** Sorted by level, worst first; at most 100. */
  findings: z.array(healthFindingSchema),
  finding_count: z.int(),
  /** Readiness of each enabled rule that raises alerts. */
  rules: z.array(
    z.object({
      id: z.string(),
      can_fire: verdictSchema,
      /** `stream`: no route matches, and the installation is declared stream-only. */
      notifies: z.enum([...verdictSchema.options, 'stream']),
    }),
  ),
});
export type HealthResponse = z.infer<typeof healthResponseSchema>;
