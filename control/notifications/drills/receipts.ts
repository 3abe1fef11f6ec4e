import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';

const PURPOSE = 'drill receipt';

/** Token that proves possession of a drill notification. */
export const createDrillReceipt = (keyRing: KeyRing, deliveryId: string): string =>
  signLinkToken(keyRing, PURPOSE, deliveryId);

/** Returns the delivery id, or undefined if the token is invalid. */
export const verifyDrillReceipt = (keyRing: KeyRing, receipt: string): string | undefined =>
  verifyLinkToken(keyRing, PURPOSE, receipt);
