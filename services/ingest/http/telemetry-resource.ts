import { MAX_PACK_CONTENT_BYTES } from '../../../contracts/protocol/http-signature.ts';
import { successResult, failureResult } from '../../../core/result.ts';
import type { PackHandler } from '../pack-handler.ts';
import { rejectedOutcome } from '../outcome.ts';
import { ACCEPTED_MEDIA_TYPES, envelopeFormatOf, parseRequestEnvelope } from './parse-request-envelope.ts';
import type { HttpResource } from './resource.ts';

const MAX_QUOTED_LENGTH = 80;

/** POST /v1/telemetry: checks the content type and passes the message to the pack handler. */
export function createTelemetryResource(packHandler: PackHandler): HttpResource {
  return {
    method: 'POST',
    maxContentBytes: MAX_PACK_CONTENT_BYTES,
    open: (headers) => {
      const form = envelopeFormatOf(headers.contentType);
      if (form === undefined) {
        const given = headers.contentType === '' ? '' : `, and not ${headers.contentType.slice(0, MAX_QUOTED_LENGTH)}`;
        const detail = `the content type must be one of ${ACCEPTED_MEDIA_TYPES}${given}`;
        return failureResult(rejectedOutcome('unsupported-media-type', { detail }));
      }
      return successResult(({ source, receivedMs }, content) =>
        packHandler.handle({
          sender: { kind: 'api-key', text: headers.apiKey },
          source,
          mayBeHeld: form.kind !== 'http-signature',
          receivedMs,
          readClaim: () => parseRequestEnvelope(form, headers, content),
        }),
      );
    },
  };
}
