import { createECDH, createHash, randomBytes } from 'node:crypto';
import { createApiKey } from '../../core/identity/api-key.ts';
import type { PrivateKeyJwk, FleetDevice } from './fleet-device.ts';

const COORDINATE_BYTES = 32;

/**
 * Generates a P-256 key. Avoids `generateKeyPairSync`: exporting its key as a JWK can deadlock if garbage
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

export interface DevicePlacement {
  readonly id: string;
  /** Written to the manifest only: earlier releases reject a fleet file with unknown fields. */
  readonly name?: string;
  readonly site: string;
  readonly owner: string;
  readonly lat: number;
  readonly lon: number;
}

const KEY_ID_LENGTH = 16;

export function createFleetDevice({ id, site, owner, lat, lon }: DevicePlacement): FleetDevice {
  const key = createSigningKey();
  return {
    id,
    site,
    owner,
    lat,
    lon,
    api_key: createApiKey(randomBytes).text,
    key: { id: keyIdOf(key), private_key: key },
    nonce_reserved: -1,
  };
}

/** A prefix of the JWK thumbprint (RFC 7638), so that fleets that share a device id still get distinct key ids. */
function keyIdOf({ crv, kty, x, y }: PrivateKeyJwk): string {
  const thumbprint = createHash('sha256').update(JSON.stringify({ crv, kty, x, y })).digest('base64url');
  return thumbprint.slice(0, KEY_ID_LENGTH);
}
