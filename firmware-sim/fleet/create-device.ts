import { createHash, randomBytes } from 'node:crypto';
import { createApiKey } from '../../core/identity/api-key.ts';
import { createSigningKey } from './create-signing-key.ts';
import type { FleetDevice, PrivateKeyJwk } from './fleet-device.ts';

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

export function createDevice({ id, site, owner, lat, lon }: DevicePlacement): FleetDevice {
  const key = createSigningKey();
  return {
    ...{ id, site, owner, lat, lon },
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
