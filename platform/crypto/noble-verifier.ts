import { p256 } from '@noble/curves/nist.js';
import { SIGNATURE_BYTES } from '../../contracts/protocol/envelope-claim.ts';
import type { SignatureVerifier } from './signature-verifier.ts';

/** Reference verifier: audited pure JavaScript, but slow. The native verifier is tested against it. */
export class NobleVerifier implements SignatureVerifier {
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
