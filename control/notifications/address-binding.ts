import type { KeyRing } from '../../platform/crypto/key-ring.ts';
import { hashEmail } from '../identity/accounts/stored-account.ts';

const fingerprintOf = (emailHash: Buffer): string => emailHash.subarray(0, 9).toString('base64url');

/** The last field of a personal link, which ties it to the mailbox that it is sent to. */
export const bindToAddress = (keyRing: KeyRing, email: string | null): readonly string[] =>
  email === null ? [] : [fingerprintOf(hashEmail(keyRing, email))];

/** @param emailHash of the account's current address */
export const isBoundTo = (binding: string, emailHash: Buffer | null): boolean =>
  emailHash !== null && binding === fingerprintOf(emailHash);
