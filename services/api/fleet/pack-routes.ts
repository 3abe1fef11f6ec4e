import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { sendPackSchema, packIngestResultSchema, type PackIngestResult } from '../../../contracts/api/packs.ts';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { JWS_MEDIA_TYPE } from '../../../contracts/protocol/jws-envelope.ts';
import type { OperationRouter } from '../http/operation.ts';

const INGEST_TIMEOUT_MS = 5000;

const acceptedSchema = z.object({ accepted: z.int() });
const problemSchema = z.object({ code: z.string(), detail: z.string().default('') });

export interface IngestProxyRouteOptions {
  /** Undefined if `TELLTALE_API_INGEST_URL` is not set. */
  readonly ingest: URL | undefined;
  readonly addressOf: (request: FastifyRequest) => string | null;
}

/** Forwards messages to ingest for phones that measure in the console. */
export function addIngestProxyRoutes(
  operations: OperationRouter,
  { ingest, addressOf }: IngestProxyRouteOptions,
): void {
  const url = ingest && new URL(TELEMETRY_PATH, ingest);
  operations.add({
    method: 'POST',
    path: '/v1/packs',
    summary: 'Send readings from a phone that measures in the browser',
    tag: 'Devices',
    needs: 'operator',
    scope: 'zone',
    body: sendPackSchema,
    reply: packIngestResultSchema,
    handle: async (_caller, { body: { api_key: apiKey, envelope }, request }) => {
      if (url === undefined)
        return { ok: true, value: unavailable('set TELLTALE_API_INGEST_URL to the address of ingest') };
      const headers = {
        'content-type': JWS_MEDIA_TYPE,
        'x-api-key': apiKey,
        'x-forwarded-for': addressOf(request) ?? 'unknown',
      };
      return { ok: true, value: await post(url, headers, envelope) };
    },
  });
}

async function post(url: URL, headers: Readonly<Record<string, string>>, body: string): Promise<PackIngestResult> {
  try {
    const signal = AbortSignal.timeout(INGEST_TIMEOUT_MS);
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' });
    const content: unknown = await response.json();
    if (response.ok) return { accepted: acceptedSchema.parse(content).accepted, refused: null };
    return { accepted: 0, refused: { status: response.status, ...problemSchema.parse(content) } };
  } catch {
    return unavailable('ingest is not responding');
  }
}

/** A 503 makes the device keep its message and retry. */
const unavailable = (detail: string): PackIngestResult => {
  return { accepted: 0, refused: { status: 503, code: 'temporary-reduced-capacity', detail } };
};
