import { parseDeviceKeyId } from '../../../core/identity/ids.ts';
import { accept } from '../../../core/result.ts';
import { parsePublicKey } from '../../../platform/crypto/p256-key.ts';
import { readPublicKey } from '../../../platform/crypto/read-key.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';

export interface DeviceKeyRegistration {
  readonly id: string;
  /** Uncompressed SEC 1 point, 65 bytes. */
  readonly publicKey: Uint8Array;
  readonly thumbprint: string;
}

/** Matches the content of a key file (PEM, OpenSSH or JWK), as opposed to a base64url-encoded point. */
const KEY_FILE = /-----BEGIN |^ecdsa-|^ssh-|^\s*\{/;

/** @param text the point or SubjectPublicKeyInfo (DER) in base64url, or the content of a key file */
export function parseKeyText(deviceId: string, keyId: string, text: string): Outcome<DeviceKeyRegistration> {
  if (!KEY_FILE.test(text)) return parseKeyBytes(deviceId, keyId, Buffer.from(text, 'base64url'));
  const key = readPublicKey(Buffer.from(text), 'key.pem');
  return key.ok
    ? parseKeyBytes(deviceId, keyId, key.value)
    : rejectWith('key-invalid', `the public key of ${deviceId}/${keyId} ${key.error}`);
}

/** @param bytes SEC 1 point or SubjectPublicKeyInfo, DER */
export function parseKeyBytes(deviceId: string, keyId: string, bytes: Uint8Array): Outcome<DeviceKeyRegistration> {
  const id = parseDeviceKeyId(keyId);
  if (id === undefined) {
    return rejectWith('key-invalid', `${keyId} is not a key id: letters, digits and _ -, at most 32`);
  }
  const key = parsePublicKey(bytes);
  if (!key.ok) return rejectWith('key-invalid', `${deviceId}/${keyId}: ${key.error}`);
  return accept({ id, publicKey: key.value.bytes, thumbprint: key.value.thumbprint });
}
