/** Verifies ECDSA P-256 with SHA-256. Returns false, and never throws, for a malformed key or signature. */
export interface SignatureVerifier {
  /**
   * @param publicKey uncompressed SEC 1 point, base64url (65 bytes)
   * @param message what was signed, before hashing
   * @param signature r || s, 64 bytes; high S is as valid as low S, because devices do not normalise
   */
  verify(publicKey: string, message: Uint8Array, signature: Uint8Array): boolean;
}

export type SignatureBackend = 'node' | 'noble';
