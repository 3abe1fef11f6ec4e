import { workerData } from 'piscina';
import { z } from 'zod';
import { SENML_JSON } from '../../../contracts/protocol/unverified-envelope.ts';
import { createSignatureVerifier } from '../../../platform/crypto/create-verifier.ts';
import type { EnvelopeBatch } from './envelope.ts';
import { encodeVerificationResults, type VerificationResultBatch } from './verified-batch.ts';
import { verifyEnvelope } from './verify-envelope.ts';

export const verifyThreadOptionsSchema = z.object({
  verifier: z.enum(['node', 'noble']),
  maxCachedKeys: z.number(),
  maxReadingAgeUs: z.number(),
  maxReadingAheadUs: z.number(),
});

const options = verifyThreadOptionsSchema.parse(workerData);
const verifier = createSignatureVerifier(options.verifier, options.maxCachedKeys);

/** Task of the verify pool. An invalid envelope yields a result, never an exception. */
export default function verifyBatch(batch: EnvelopeBatch): VerificationResultBatch {
  const { bytes, lengths, chunksEnabled } = batch;
  const batchOptions = { ...options, chunksEnabled };
  let at = 0;
  const next = (part: number): Uint8Array => {
    const start = at;
    at += lengths[part] ?? 0;
    return bytes.subarray(start, at);
  };
  const verifications = batch.deviceId.map((deviceId, index) =>
    verifyEnvelope(
      {
        deviceId,
        key: batch.key[index] ?? '',
        publicKey: batch.publicKey[index] ?? '',
        digestBase64: batch.digestBase64[index],
        mediaType: batch.mediaType[index] ?? SENML_JSON,
        nonce: batch.nonce[index] ?? 0,
        createdUs: batch.createdUs[index] ?? 0,
        receivedUs: batch.receivedUs[index] ?? 0,
        signature: next(3 * index),
        signed: next(3 * index + 1),
        content: next(3 * index + 2),
      },
      verifier,
      batchOptions,
    ),
  );
  return encodeVerificationResults(verifications);
}
