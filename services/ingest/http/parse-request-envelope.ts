import { parseCoseEnvelope } from '../../../contracts/protocol/cose-envelope.ts';
import {
  SENML_CBOR,
  SENML_JSON,
  type UnverifiedEnvelope,
  type EnvelopeRejection,
  type PackMediaType,
} from '../../../contracts/protocol/unverified-envelope.ts';
import { parseHttpEnvelope } from '../../../contracts/protocol/http-signature.ts';
import { JWS_MEDIA_TYPE, parseJwsEnvelope } from '../../../contracts/protocol/jws-envelope.ts';
import { normaliseMediaType } from '../../../contracts/protocol/media-type.ts';
import type { Result } from '../../../core/result.ts';
import type { RequestHeaders } from '../http-request.ts';

/** Where a request carries its signature: in HTTP headers, or inside a self-contained JWS or COSE body. */
export type EnvelopeFormat =
  | { readonly kind: 'http-signature'; readonly mediaType: PackMediaType }
  | { readonly kind: 'jws' | 'cose' };

const COSE_SIGN1 = /^application\/cose *; *cose-type=(?:"cose-sign1"|cose-sign1)$/i;
export const ACCEPTED_MEDIA_TYPES = `${SENML_JSON}, ${SENML_CBOR}, ${JWS_MEDIA_TYPE}, application/cose; cose-type="cose-sign1"`;

/** Returns undefined for an unsupported content type. */
export function envelopeFormatOf(contentType: string): EnvelopeFormat | undefined {
  switch (normaliseMediaType(contentType)) {
    case SENML_JSON:
      return { kind: 'http-signature', mediaType: SENML_JSON };
    case SENML_CBOR:
      return { kind: 'http-signature', mediaType: SENML_CBOR };
    case JWS_MEDIA_TYPE:
      return { kind: 'jws' };
    default:
      return COSE_SIGN1.test(contentType) ? { kind: 'cose' } : undefined;
  }
}

export function parseRequestEnvelope(
  form: EnvelopeFormat,
  headers: RequestHeaders,
  content: Uint8Array,
): Result<UnverifiedEnvelope, EnvelopeRejection> {
  switch (form.kind) {
    case 'http-signature':
      return parseHttpEnvelope(headers, form.mediaType, content);
    case 'jws':
      return parseJwsEnvelope(content);
    case 'cose':
      return parseCoseEnvelope(content);
  }
}
