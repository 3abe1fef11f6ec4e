import { z } from 'zod';
import { packsApi } from '../../../contracts/api/endpoints/packs.ts';
import type { PackIngestResult } from '../../../contracts/api/packs.ts';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { JWS_MEDIA_TYPE } from '../../../contracts/protocol/jws-envelope.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

const INGEST_TIMEOUT_MS = 5000;

const acceptedSchema = z.object({ accepted: z.int() });
const problemSchema = z.object({ code: z.string(), detail: z.string().default('') });

/** Forwards messages to ingest for phones that measure in the console. */
export function addIngestProxyRoutes(operations: OperationRouter, ingestUrl: string | undefined): void {
  operations.bind(packsApi, {
    send: async ({ actor, body }) => {
      if (ingestUrl === undefined)
        return successResult(unavailable('set TELLTALE_API_INGEST_URL to the address of ingest'));
      const headers = {
        'content-type': JWS_MEDIA_TYPE,
        'x-api-key': body.api_key,
        'x-forwarded-for': actor.from ?? 'unknown',
      };
      return successResult(await post(new URL(TELEMETRY_PATH, ingestUrl), headers, body.envelope));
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
