import { hash } from 'node:crypto';
import { SENML_CBOR, SENML_JSON } from '../../../contracts/protocol/envelope-claim.ts';
import { parseSenmlCbor } from '../../../contracts/protocol/senml-cbor.ts';
import { encodeAdmittedPack, encodeUsualPack, type PackOrigin } from '../../../contracts/redis/admitted-pack.ts';
import { encodeRelative } from '../../../contracts/redis/own-times.ts';
import type { Reading } from '../../../core/telemetry/reading.ts';
import { parsePack } from '../../../core/telemetry/senml-pack.ts';
import { parseUsualPack, type UsualPack } from '../../../core/telemetry/usual-pack.ts';
import type { SignatureVerifier } from '../../../platform/crypto/signature-verifier.ts';
import { explainInvalidJson, parseJson } from '../parse-json.ts';
import { sentUnitsOf } from './sent-units.ts';
import type { Envelope, MetricWarning, PackMetric, Verification } from './envelope.ts';

export interface PackLimits {
  readonly maxReadingAgeUs: number;
  readonly maxReadingAheadUs: number;
}

/** Proves one envelope over the bytes received, then reads its pack: digest, signature, syntax, meaning, in that order. */
export function verifyEnvelope(envelope: Envelope, verifier: SignatureVerifier, limits: PackLimits): Verification {
  const { digestBase64, content } = envelope;
  if (digestBase64 !== undefined && hash('sha256', content, 'base64') !== digestBase64) {
    return refuse('signature-invalid', 'Content-Digest is not that of the content');
  }
  if (!verifier.verify(envelope.publicKey, envelope.signed, envelope.signature)) {
    return refuse('signature-invalid', 'the signature does not match');
  }
  const context = {
    deviceId: envelope.deviceId,
    createdUs: envelope.createdUs,
    maxAgeUs: limits.maxReadingAgeUs,
    maxAheadUs: limits.maxReadingAheadUs,
  };
  const usual = envelope.mediaType === SENML_JSON ? parseUsualPack(content, latin1Of(content), context) : undefined;
  if (usual !== undefined) return accept(envelope, usual);
  const input = envelope.mediaType === SENML_CBOR ? parseSenmlCbor(content) : parseJson(content);
  if (input === undefined) {
    const isCbor = envelope.mediaType === SENML_CBOR;
    return refuse(
      'malformed-body',
      isCbor ? 'the content is not CBOR with each member once' : explainInvalidJson(content),
    );
  }
  const pack = parsePack(input.json, context);
  if (!pack.ok) return { kind: 'refused', code: 'schema-invalid', extras: { errors: pack.error } };
  const relative = encodeRelative(pack.value);
  const sentUnits = sentUnitsOf(pack.value);
  return {
    kind: 'verified',
    ...(relative !== '' && { relative }),
    ...(sentUnits.length > 0 && { sentUnits }),
    pack: encodeAdmittedPack(originOf(envelope), pack.value),
    readings: pack.value.length,
    metrics: metricsOf(pack.value),
    doubts: doubtsOf(pack.value),
  };
}

function accept(envelope: Envelope, usual: UsualPack): Verification {
  return {
    kind: 'verified',
    pack: encodeUsualPack(originOf(envelope), usual),
    readings: usual.count,
    metrics: usual.metrics.map((name) => ({ name, unit: usual.unit ?? null })),
    doubts: [],
  };
}

function originOf({ deviceId: device, key, nonce, createdUs, receivedUs }: Envelope): PackOrigin {
  return { device, key, nonce, createdUs, receivedUs };
}

/** Which is the same text where all is ASCII. */
function latin1Of({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('latin1');
}

function refuse(code: 'signature-invalid' | 'malformed-body', detail: string): Verification {
  return { kind: 'refused', code, extras: { detail } };
}

function metricsOf(readings: readonly Reading[]): PackMetric[] {
  const units = new Map<string, string | null>();
  for (const reading of readings) {
    if (!units.has(reading.metric)) units.set(reading.metric, reading.unit ?? null);
  }
  return [...units].map(([name, unit]) => ({ name, unit }));
}

function doubtsOf(readings: readonly Reading[]): MetricWarning[] {
  return readings.flatMap(({ metric, warning: doubt }) => (doubt === undefined ? [] : [{ metric, ...doubt }]));
}
