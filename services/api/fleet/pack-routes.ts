import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { sendPackSchema, packResultSchema, type PackResult } from '../../../contracts/api/packs.ts';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { JWS_MEDIA_TYPE } from '../../../contracts/protocol/jws-envelope.ts';
import type { Operations } from '../http/operation.ts';

const ANSWER_WITHIN_MS = 5000;

const acceptedSchema = z.object({ accepted: z.int() });
const problemSchema = z.object({ code: z.string(), detail: z.string().default('') });

export interface PackRouteOptions {
  /** Undefined where nobody has said where one is. */
  readonly ingest: URL | undefined;
  readonly addressOf: (request: FastifyRequest) => string | null;
}

/** The way to ingest for devices that live in a page of the console. */
export function addPackRoutes(operations: Operations, { ingest, addressOf }: PackRouteOptions): void {
  const url = ingest && new URL(TELEMETRY_PATH, ingest);
  operations.add({
    method: 'POST',
    path: '/v1/packs',
    summary: 'Send readings of a phone that measures in a page of the console',
    tag: 'Devices',
    needs: 'operator',
    scope: 'zone',
    body: sendPackSchema,
    reply: packResultSchema,
    handle: async (_caller, { body: { api_key: apiKey, envelope }, request }) => {
      if (url === undefined) return { ok: true, value: away('set TELLTALE_API_INGEST_URL to the address of ingest') };
      const headers = {
        'content-type': JWS_MEDIA_TYPE,
        'x-api-key': apiKey,
        'x-forwarded-for': addressOf(request) ?? 'unknown',
      };
      return { ok: true, value: await post(url, headers, envelope) };
    },
  });
}

async function post(url: URL, headers: Readonly<Record<string, string>>, body: string): Promise<PackResult> {
  try {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' });
    const content: unknown = await response.json();
    if (response.ok) return { accepted: acceptedSchema.parse(content).accepted, refused: null };
    return { accepted: 0, refused: { status: response.status, ...problemSchema.parse(content) } };
  } catch {
    return away('ingest does not answer');
  }
}

/** The device keeps its pack and sends it again. */
const away = (detail: string): PackResult => {
  return { accepted: 0, refused: { status: 503, code: 'temporary-reduced-capacity', detail } };
};
