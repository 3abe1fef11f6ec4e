import type { KeyRing } from '../../../platform/crypto/key-ring.ts';

const PURPOSE = 'drill receipt';

/**
 * Token that proves possession of a drill notification. It is an HMAC, so it cannot be forged and need not be stored.
 */
export const createDrillReceipt = (keyRing: KeyRing, deliveryId: string): string =>
  `${deliveryId}.${keyRing.hash(PURPOSE, deliveryId).toString('base64url')}`;

/** Returns the delivery id, or undefined if the token is invalid. */
export function verifyDrillReceipt(keyRing: KeyRing, receipt: string): string | undefined {
  const [deliveryId = '', signature = ''] = receipt.split('.');
  return keyRing.isHash(Buffer.from(signature, 'base64url'), PURPOSE, deliveryId) ? deliveryId : undefined;
}
