import type { KeyRing } from '../../platform/crypto/key-ring.ts';

/** A token for a link in a notification: `<id>.<HMAC>`. It cannot be forged and need not be stored. */
export const signLinkToken = (keyRing: KeyRing, purpose: string, id: string): string =>
  `${id}.${keyRing.hash(purpose, id).toString('base64url')}`;

/** Returns the token's id, or undefined if its signature is invalid. */
export function verifyLinkToken(keyRing: KeyRing, purpose: string, token: string): string | undefined {
  const [id = '', signature = ''] = token.split('.');
  return keyRing.isHash(Buffer.from(signature, 'base64url'), purpose, id) ? id : undefined;
}
