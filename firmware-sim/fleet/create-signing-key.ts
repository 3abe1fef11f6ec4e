import { createECDH } from 'node:crypto';
import type { PrivateKeyJwk } from './fleet-device.ts';

const COORDINATE_BYTES = 32;

/**
 * Generates a P-256 key. Avoids `generateKeyPairSync`: on Node 20, exporting its key as a JWK deadlocks if garbage
 * collection runs during the export, because the finished generator waits for the key's lock.
 */
export function createSigningKey(): PrivateKeyJwk {
  const curve = createECDH('prime256v1');
  const point = curve.generateKeys();
  const scalar = Buffer.alloc(COORDINATE_BYTES);
  const significant = curve.getPrivateKey();
  significant.copy(scalar, COORDINATE_BYTES - significant.length);
  return {
    kty: 'EC',
    crv: 'P-256',
    x: point.toString('base64url', 1, 1 + COORDINATE_BYTES),
    y: point.toString('base64url', 1 + COORDINATE_BYTES),
    d: scalar.toString('base64url'),
  };
}
