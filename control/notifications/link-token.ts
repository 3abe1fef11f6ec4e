import type { KeyRing } from '../../platform/crypto/key-ring.ts';

const signedTextOf = (id: string, boundTo: string | undefined): string =>
  boundTo === undefined ? id : JSON.stringify([id, boundTo]);

/**
 * A token for a link in a notification: `<id>.<HMAC>`. It cannot be forged and need not be stored.
 * @param boundTo is signed but not disclosed, so the token stops working when it changes
 */
export const signLinkToken = (keyRing: KeyRing, purpose: string, id: string, boundTo?: string): string =>
  `${id}.${keyRing.hash(purpose, signedTextOf(id, boundTo)).toString('base64url')}`;

/** Returns the token's id, or undefined if its signature is invalid. */
export function verifyLinkToken(
  keyRing: KeyRing,
  purpose: string,
  token: string,
  boundTo?: string,
): string | undefined {
  const [id = '', signature = ''] = token.split('.');
  return keyRing.isHash(Buffer.from(signature, 'base64url'), purpose, signedTextOf(id, boundTo)) ? id : undefined;
}
