import type { KeyRing } from '../../../platform/crypto/key-ring.ts';

const PURPOSE = 'drill receipt';

/** Proves that somebody has a message of a drill in hand. Nobody else can make one, and it is kept nowhere. */
export const receiptOf = (keyRing: KeyRing, deliveryId: string): string =>
  `${deliveryId}.${keyRing.hash(PURPOSE, deliveryId).toString('base64url')}`;

/** The id of the message; undefined for what is no receipt. */
export function readReceipt(keyRing: KeyRing, receipt: string): string | undefined {
  const [deliveryId = '', proof = ''] = receipt.split('.');
  return keyRing.isHash(Buffer.from(proof, 'base64url'), PURPOSE, deliveryId) ? deliveryId : undefined;
}
