/** Outages in Redis. A record that cannot be read counts as absent: the coordinator finds its outage again. */
import { z } from 'zod';
import { OUTAGE_CAUSES } from '../../core/health/outage.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

const optionalMs = z.number().optional();
const backlogSchema = z.object({ delayUs: z.number(), arrivedUs: z.number() });

const memberSchema = z.object({
  device: z.string(),
  name: z.string(),
  zones: z.array(z.string()),
  silentSinceMs: z.number(),
  allowedMs: z.number(),
  heardMs: optionalMs,
  delay: z.object({ usualUs: z.number(), backlog: backlogSchema.optional() }).optional(),
  backMs: optionalMs,
  releaseMs: optionalMs,
  isUnwatched: z.boolean().optional(),
});

const outageSchema = z.object({
  id: z.uuid(),
  cause: z.enum(OUTAGE_CAUSES),
  subject: z.object({ id: z.string(), name: z.string() }).nullable(),
  beganMs: z.number(),
  recoveredMs: optionalMs,
  endedMs: optionalMs,
  members: z.array(memberSchema),
  isTentative: z.boolean().optional(),
});

const answersSchema = z.object({
  acknowledgements: z.array(
    z.object({ by: z.string(), atMs: z.number(), zones: z.array(z.string()).nullable(), note: z.string().optional() }),
  ),
  withdrawnMs: optionalMs,
});

export const parseOutage = (json: string | null) => parseJsonWithSchema(outageSchema, json ?? '');

export const parseAcknowledgements = (json: string | null | undefined) =>
  parseJsonWithSchema(answersSchema, json ?? '') ?? { acknowledgements: [] };
