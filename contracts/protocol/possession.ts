import type { DeviceId, DeviceKeyId } from '../../core/identity/ids.ts';
import { KEY_ROTATION_PATH } from './http-signature.ts';

/**
 * Proof-of-possession challenges that a device signs with a new private key. Lines are joined by LF, which no field can
 * contain, with none at the end. The first line provides domain separation from pack signatures and between challenges.
 */
export const ENROLMENT_PATH = '/v1/enrolments';

export interface EnrolmentChallenge {
  /** SHA-256 of the enrolment token's text, base64url. */
  readonly tokenHash: string;
  readonly deviceId: DeviceId;
  readonly keyId: DeviceKeyId;
  /** Uncompressed SEC 1 point, base64url. */
  readonly publicKey: string;
  /** Unix seconds. */
  readonly createdS: number;
}

export function formatEnrolmentChallenge(challenge: EnrolmentChallenge): string {
  const { tokenHash, deviceId, keyId, publicKey, createdS } = challenge;
  const lines = ['telltale-enrolment-v1', 'POST', ENROLMENT_PATH, tokenHash, deviceId, keyId, publicKey];
  return [...lines, String(createdS)].join('\n');
}

export interface KeyPossessionChallenge {
  readonly deviceId: DeviceId;
  readonly keyId: DeviceKeyId;
  /** Uncompressed SEC 1 point, base64url. */
  readonly publicKey: string;
  /** Unix seconds. */
  readonly notBeforeS: number | null;
  readonly notAfterS: number | null;
  /** `created` and nonce of the request's signature, which bind the proof to that request. */
  readonly createdS: number;
  readonly nonce: number;
}

/** Builds the challenge for a new key. An unset validity bound is written as a hyphen. */
export function formatKeyPossessionChallenge(challenge: KeyPossessionChallenge): string {
  const { deviceId, keyId, publicKey, notBeforeS, notAfterS, createdS, nonce } = challenge;
  const limits = [notBeforeS, notAfterS].map((limit) => (limit === null ? '-' : String(limit)));
  const lines = ['telltale-key-v1', 'POST', KEY_ROTATION_PATH, deviceId, keyId, publicKey, ...limits];
  return [...lines, String(createdS), String(nonce)].join('\n');
}
