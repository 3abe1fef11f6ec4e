import { hash } from 'node:crypto';
import { serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { encodeRelativeTimeIndexes } from '../../../contracts/redis/time-offset.ts';
import { compressIntoChunks, newestReadingTimeUs } from '../../../core/telemetry/chunk/pack-columns.ts';
import type { ResolvedSenmlPack } from '../../../core/telemetry/senml/resolver.ts';
import type { SignatureVerifier } from '../../../platform/crypto/signature-verifier.ts';
import type { EnvelopeToVerify, VerificationResult } from './envelope.ts';
import { parsePackContent } from './parse-pack-content.ts';

export interface VerifyOptions {
  readonly maxReadingAgeUs: number;
  readonly maxReadingAheadUs: number;
  /** Whether waveforms go into the log as chunks. */
  readonly chunksEnabled: boolean;
}

/** Checks an envelope's digest and signature over the received bytes, then the syntax and content of its pack. */
export function verifyEnvelope(
  envelope: EnvelopeToVerify,
  verifier: SignatureVerifier,
  options: VerifyOptions,
): VerificationResult {
  const { digestBase64, content, deviceId, createdUs } = envelope;
  if (digestBase64 !== undefined && hash('sha256', content, 'base64') !== digestBase64) {
    return rejection('signature-invalid', 'Content-Digest does not match the content');
  }
  if (!verifier.verify(envelope.publicKey, envelope.signed, envelope.signature)) {
    return rejection('signature-invalid', 'the signature does not match');
  }
  const context = { deviceId, createdUs, maxAgeUs: options.maxReadingAgeUs, maxAheadUs: options.maxReadingAheadUs };
  const pack = parsePackContent(content, envelope.mediaType, context);
  if ('syntaxError' in pack) return rejection('malformed-body', pack.syntaxError);
  if (!pack.ok) return { kind: 'refused', code: 'schema-invalid', extras: { errors: pack.error } };
  return verified(envelope, pack.value, options.chunksEnabled);
}

function verified(envelope: EnvelopeToVerify, pack: ResolvedSenmlPack, chunksEnabled: boolean): VerificationResult {
  const { deviceId: device, key, nonce, createdUs, receivedUs } = envelope;
  const { metrics, units, metric } = pack.columns;
  const relative = encodeRelativeTimeIndexes(pack.relative, metric.length);
  // A chunk's times can only be shifted together, so a partly relative pack keeps single readings.
  const columns =
    chunksEnabled && (relative === '' || relative === 'all') ? compressIntoChunks(pack.columns) : pack.columns;
  const stated =
    pack.secondaryUnits.size === 0 ? undefined : metrics.map((name) => pack.secondaryUnits.get(name) ?? null);
  return {
    kind: 'verified',
    ...(relative !== '' && { relative }),
    pack: serialiseAdmittedPack({
      device,
      key,
      nonce,
      created_us: createdUs,
      received_us: receivedUs,
      ...columns,
      stated,
      restated: pack.isRestated,
    }),
    readings: metric.length,
    newestUs: newestReadingTimeUs(columns),
    metrics: metrics.map((name, index) => ({ name, unit: units[index] ?? null })),
    warnings: [...pack.warnings].map(([index, warning]) => ({ metric: metrics[metric[index] ?? 0] ?? '', ...warning })),
  };
}

function rejection(code: 'signature-invalid' | 'malformed-body', detail: string): VerificationResult {
  return { kind: 'refused', code, extras: { detail } };
}
