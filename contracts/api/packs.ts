import { z } from 'zod';

/**
 * Body of `POST /v1/packs`: a signed message from a phone that measures in the browser, which can reach only this
 * origin. The envelope is a JWS; see section 2a of docs/protocol.md.
 */
export const sendPackSchema = z.strictObject({
  api_key: z.string().max(100),
  envelope: z
    .string()
    .max(400_000)
    .regex(/^[\w-]+\.[\w-]+\.[\w-]+$/, 'must be a JWS in compact serialisation'),
});

/** Ingest's response: the number of accepted readings, or the rejection. */
export const packIngestResultSchema = z.object({
  accepted: z.int(),
  refused: z.object({ status: z.int(), code: z.string(), detail: z.string() }).nullable(),
});
export type PackIngestResult = z.infer<typeof packIngestResultSchema>;
