import { JWS_MEDIA_TYPE } from '../../contracts/protocol/jws-envelope.ts';
import { createSigner } from '../envelope/create-signer.ts';
import type { Encoding } from '../envelope/encoding.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { NonceCounter } from '../fleet/nonce-counter.ts';
import type { TelemetryPost } from '../transport/http-connection.ts';
import type { Attack, AttackGenerator } from './attack.ts';
import { createRestingPack, nowS } from './resting-pack.ts';
import { BLOCKED_OUTCOME, rejectionOutcome } from './required-outcome.ts';

/** Invalid as both UTF-8 JSON and CBOR. */
const INVALID_CONTENT = Uint8Array.of(0xff);
const TEXT = Buffer.from('hello, is this the telemetry?');

/** Cycles through malformed requests, one for each rejection path. */
export function createMalformedRequests(
  device: FleetDevice,
  encoding: Encoding,
  nonces: NonceCounter,
): AttackGenerator {
  const signer = createSigner(encoding, device);
  const signed = (content: Uint8Array) => signer.signContent(content, nowS(), nonces.take());
  const textAs = (mediaType: string): TelemetryPost => ({
    headers: { 'X-API-Key': device.api_key, 'Content-Type': mediaType, 'Content-Length': String(TEXT.length) },
    content: TEXT,
  });
  const variants: readonly (() => Attack)[] = [
    () => ({ post: textAs('text/plain'), required: [rejectionOutcome('unsupported-media-type')] }),
    () => ({ post: twoApiKeys(textAs(JWS_MEDIA_TYPE)), required: [rejectionOutcome('malformed-request')] }),
    () => ({ post: textAs(JWS_MEDIA_TYPE), required: [rejectionOutcome('malformed-body'), BLOCKED_OUTCOME] }),
    () => ({
      post: textAs('application/senml+json'),
      required: [rejectionOutcome('signature-invalid'), BLOCKED_OUTCOME],
    }),
    () => ({ post: signed(INVALID_CONTENT), required: [rejectionOutcome('malformed-body'), BLOCKED_OUTCOME] }),
    () => {
      const foreign = signer.sign(createRestingPack('not-this-device'), nowS(), nonces.take());
      return { post: foreign, required: [rejectionOutcome('schema-invalid'), BLOCKED_OUTCOME] };
    },
  ];
  let cursor = 0;
  return () => {
    const attack = variants[cursor % variants.length]?.();
    cursor += 1;
    return attack;
  };
}

/** Duplicate API key headers must be rejected, or a proxy and the ingest service could identify different senders. */
function twoApiKeys(post: TelemetryPost): TelemetryPost {
  const apiKey = String(post.headers['X-API-Key']);
  return { ...post, headers: { ...post.headers, 'X-API-Key': [apiKey, apiKey] } };
}
