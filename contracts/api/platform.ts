import { z } from 'zod';
import { demoStateSchema } from './demo.ts';
import { pipelineStageSchema } from './probe.ts';
import { timestampSchema, namedRefSchema } from './common.ts';

/** Response of `GET /v1/platform`: the status shown in the console's header and overview. */
export const systemStatusSchema = z.object({
  now: timestampSchema,
  devices: z.object({
    /** Number of devices, excluding retired ones. */
    total: z.int(),
    online: z.int(),
    late: z.int(),
    silent: z.int(),
    disabled: z.int(),
  }),
  /** False if the alert stream is unauthenticated, so that zone limits do not apply to it. */
  alerts_need_token: z.boolean(),
  /** The demo's simulated devices; null if the demo is not running. */
  demo: z
    .object({
      devices: z.int(),
      next_quake_at: timestampSchema.nullable(),
    })
    .nullable(),
  /** For global admins, who can remove the demo; absent if it was never installed. */
  demo_state: demoStateSchema.optional(),
});
export type SystemStatus = z.infer<typeof systemStatusSchema>;

/** Response of `POST /v1/demo/quakes`, which starts a simulated earthquake. */
export const demoQuakeSchema = z.object({ begins_at: timestampSchema });

const problemFields = { since: timestampSchema.nullable() };
/** A health problem that needs an operator's attention. */
export const systemProblemSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('silent-devices'),
    ...problemFields,
    /** Null for devices outside all zones. */
    zone: namedRefSchema.nullable(),
    devices: z.array(namedRefSchema),
    silent: z.int(),
    total: z.int(),
    /** Additional detection delay for an earthquake in the zone; null if unknown. */
    delay_s: z.number().nullable(),
    /** True if too few stations remain in the zone to detect an earthquake. */
    unnoticed: z.boolean(),
  }),
  z.object({
    kind: z.literal('clocks-off'),
    ...problemFields,
    devices: z.array(namedRefSchema.extend({ behind_ms: z.number() })),
    total: z.int(),
    /** True if ingest rejects the devices' messages because of their clocks. */
    refused: z.boolean(),
  }),
  z.object({
    /** Storage or detection is lagging. */
    kind: z.literal('behind'),
    ...problemFields,
    part: z.enum(['storing', 'detection']),
    by_s: z.number(),
  }),
  z.object({
    /** A notification channel fails to deliver. */
    kind: z.literal('channel-fails'),
    ...problemFields,
    channel: namedRefSchema,
    failure: z.string(),
  }),
  z.object({
    /** A stage of the pipeline from reading to notification is down. */
    kind: z.literal('way-broken'),
    ...problemFields,
    link: pipelineStageSchema,
    failure: z.string(),
  }),
  z.object({
    /** Any other problem of `GET /v1/health`. */
    kind: z.literal('other'),
    ...problemFields,
    code: z.string(),
    title: z.string(),
    cause: z.string(),
    fix: z.string(),
  }),
]);
export type SystemProblem = z.infer<typeof systemProblemSchema>;

/** Response of `GET /v1/troubles`, worst first. Clients must ignore unknown kinds. */
export const systemProblemsSchema = z.object({ items: z.array(systemProblemSchema) });
