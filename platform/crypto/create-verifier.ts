import { createPublicKey, verify, type KeyObject } from 'node:crypto';
import { p256 } from '@noble/curves/nist.js';
import { SIGNATURE_BYTES } from '../../contracts/protocol/unverified-envelope.ts';
import { ScanResistantCache } from '../../core/memory/scan-resistant-cache.ts';
import { publicKeyCoordinatesOf } from './p256-key.ts';
import type { SignatureVerifier, SignatureBackend } from './signature-verifier.ts';

/** Verifies with OpenSSL through node:crypto, 32 times as fast as noble. */
class NodeVerifier implements SignatureVerifier {
  /** Keys are cached, because importing one costs as much as a verification. */
  readonly #keys: ScanResistantCache<KeyObject>;

  /** @param maxCachedKeys cache capacity; a key takes 2.8 kB */
  constructor(maxCachedKeys: number) {
    this.#keys = new ScanResistantCache(maxCachedKeys);
  }

  verify(publicKey: string, message: Uint8Array, signature: Uint8Array): boolean {
    if (signature.length !== SIGNATURE_BYTES) return false;
    const key = this.#keyOf(publicKey);
    return key !== undefined && verify('sha256', message, { key, dsaEncoding: 'ieee-p1363' }, signature);
  }

  #keyOf(publicKey: string): KeyObject | undefined {
    const cached = this.#keys.find(publicKey);
    if (cached !== undefined) return cached;
    const key = importKey(publicKey);
    if (key !== undefined) this.#keys.offer(publicKey, key);
    return key;
  }
}

function importKey(publicKey: string): KeyObject | undefined {
  const bytes = Buffer.from(publicKey, 'base64url');
  if (bytes.length !== 65 || bytes[0] !== 4) return undefined;
  try {
    // Importing as a JWK takes 66 µs, against 106 µs as SubjectPublicKeyInfo.
    return createPublicKey({ key: { kty: 'EC', crv: 'P-256', ...publicKeyCoordinatesOf(bytes) }, format: 'jwk' });
  } catch {
    return undefined;
  }
}

/** Reference verifier: audited pure JavaScript, but slow. The native verifier is tested against it. */
class NobleVerifier implements SignatureVerifier {
  verify(publicKey: string, message: Uint8Array, signature: Uint8Array): boolean {
    if (signature.length !== SIGNATURE_BYTES) return false;
    try {
      // lowS would reject about half of all valid signatures: mbedTLS and OpenSSL do not normalise S.
      return p256.verify(signature, message, Buffer.from(publicKey, 'base64url'), {
        lowS: false,
        format: 'compact',
        prehash: true,
      });
    } catch {
      return false;
    }
  }
}

export function createSignatureVerifier(name: SignatureBackend, maxCachedKeys: number): SignatureVerifier {
  switch (name) {
    case 'node':
      return new NodeVerifier(maxCachedKeys);
    case 'noble':
      return new NobleVerifier();
  }
}
