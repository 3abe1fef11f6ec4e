import { randomBytes } from 'node:crypto';
import { MAX_PACK_CONTENT_BYTES } from '../../contracts/protocol/http-signature.ts';
import { JWS_MEDIA_TYPE } from '../../contracts/protocol/jws-envelope.ts';
import { createApiKey } from '../../core/identity/api-key.ts';
import { createSigner } from '../envelope/create-signer.ts';
import type { EnvelopeEncoding } from '../envelope/encoding.ts';
import type { SignedEnvelope } from '../envelope/envelope.ts';
import { createFleetDevice } from '../fleet/create-device.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { NonceCounter } from '../fleet/nonce-counter.ts';
import type { TelemetryRequest } from '../transport/http-connection.ts';
import type { AttackKind } from './attack-kind.ts';
import type { AttackGenerator, AttackRequest } from './attack-request.ts';
import { ACCEPTED_OUTCOME, BLOCKED_OUTCOME, rejectionOutcome, type AttackOutcome } from './required-outcome.ts';
import { createRestingPack, nowS } from './resting-pack.ts';

/** Invalid as both UTF-8 JSON and CBOR. */
const INVALID_CONTENT = Uint8Array.of(0xff);
const TEXT = Buffer.from('hello, is this the telemetry?');

/** Cycles through malformed requests, one for each rejection path. */
function createMalformedRequests(
  device: FleetDevice,
  encoding: EnvelopeEncoding,
  nonces: NonceCounter,
): AttackGenerator {
  const signer = createSigner(encoding, device);
  const signed = (content: Uint8Array) => signer.signContent(content, nowS(), nonces.take());
  const textAs = (mediaType: string): TelemetryRequest => ({
    headers: { 'X-API-Key': device.api_key, 'Content-Type': mediaType, 'Content-Length': String(TEXT.length) },
    content: TEXT,
  });
  const variants: readonly (() => AttackRequest)[] = [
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
function twoApiKeys(post: TelemetryRequest): TelemetryRequest {
  const apiKey = String(post.headers['X-API-Key']);
  return { ...post, headers: { ...post.headers, 'X-API-Key': [apiKey, apiKey] } };
}

export interface AttackGeneratorOptions {
  readonly device: FleetDevice;
  readonly encoding: EnvelopeEncoding;
  readonly nonces: NonceCounter;
  /** Returns a recently acknowledged envelope to replay. */
  readonly captured: () => SignedEnvelope | undefined;
}

/** Exceeds the maximum time that a gateway may be allowed to buffer an envelope (7 days). */
const STALE_BY_S = 8 * 86_400;

/**
 * `blocked` is a valid response only for failures that count towards blocking the sender. Failures before the sender is
 * identified, clock skew, and replays or floods at this pace do not count.
 */
export function createAttackGenerator(kind: AttackKind, parts: AttackGeneratorOptions): AttackGenerator {
  const { device, encoding, nonces, captured } = parts;
  const signAs = (signing: FleetDevice, lateS = 0) => {
    const signer = createSigner(encoding, signing);
    return () => signer.sign(createRestingPack(device.id), nowS() - lateS, nonces.take());
  };
  const always =
    (make: () => TelemetryRequest | undefined, ...required: readonly AttackOutcome[]): AttackGenerator =>
    () => {
      const post = make();
      return post === undefined ? undefined : { post, required };
    };
  switch (kind) {
    case 'replay':
      return always(captured, rejectionOutcome('replay-detected'));
    case 'bad-signature':
      return always(signAs(withAnotherKey(device)), rejectionOutcome('signature-invalid'), BLOCKED_OUTCOME);
    case 'stale':
      return always(signAs(device, STALE_BY_S), rejectionOutcome('timestamp-skew'));
    case 'unknown-key':
      return always(signAs(withUnknownApiKey(device)), rejectionOutcome('unauthorized'), BLOCKED_OUTCOME);
    case 'flood':
      return always(signAs(device), ACCEPTED_OUTCOME, rejectionOutcome('quota-exceeded'));
    case 'oversize':
      return always(() => withOversizeLength(signAs(device)()), rejectionOutcome('payload-too-large'));
    case 'garbage':
      return createMalformedRequests(device, encoding, nonces);
  }
}

/** Keeps the device's key id but substitutes an unregistered private key. */
function withAnotherKey(device: FleetDevice): FleetDevice {
  const { key } = createFleetDevice(device);
  return { ...device, key: { id: device.key.id, private_key: key.private_key } };
}

function withUnknownApiKey(device: FleetDevice): FleetDevice {
  return { ...device, api_key: createApiKey(randomBytes).text };
}

function withOversizeLength({ headers }: SignedEnvelope): TelemetryRequest {
  return { headers: { ...headers, 'Content-Length': String(MAX_PACK_CONTENT_BYTES + 1) }, content: 'withheld' };
}
