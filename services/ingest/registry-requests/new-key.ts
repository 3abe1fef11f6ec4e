import { parsePublicKey } from '../../../platform/crypto/p256-key.ts';
import { successResult, failureResult, type Result } from '../../../core/result.ts';
import { rejectedOutcome, type RejectedOutcome } from '../outcome.ts';

/** A device's new P-256 public key in canonical encoding. */
export interface NewPublicKey {
  /** Uncompressed SEC 1 point, 65 bytes, base64url. */
  readonly publicKey: string;
  readonly thumbprint: string;
}

const UNCOMPRESSED_BASE64URL = /^B[A-Za-z0-9_-]{86}$/;

/**
 * Accepts only the uncompressed point. Device crypto libraries export it, the registry stores it, and it can be signed
 * as is, whereas a JWK would need canonicalising.
 */
export function parseNewPublicKey(text: string): Result<NewPublicKey, RejectedOutcome> {
  const bytes = Buffer.from(text, 'base64url');
  // The last character has two spare bits; the round trip rejects non-canonical encodings of the same key.
  if (!UNCOMPRESSED_BASE64URL.test(text) || bytes.toString('base64url') !== text) {
    return failureResult(invalid('the public key must be the uncompressed point: 0x04, x and y, 65 bytes, base64url'));
  }
  const key = parsePublicKey(bytes);
  return key.ok
    ? successResult({ publicKey: text, thumbprint: key.value.thumbprint })
    : failureResult(invalid(key.error));
}

function invalid(detail: string): RejectedOutcome {
  return rejectedOutcome('key-invalid', { detail });
}
