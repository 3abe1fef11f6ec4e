import type { FleetDevice } from './fleet-device.ts';

/** Formats the registration manifest. It contains no private keys; the registry stores only a hash of each API key. */
export function formatFleetManifest(
  devices: readonly FleetDevice[],
  names?: ReadonlyMap<string, string | undefined>,
): string {
  const manifest = {
    devices: devices.map(({ id, site, owner, lat, lon, api_key, key }) => ({
      id,
      name: names?.get(id),
      class: 'fixed',
      // Marks alerts from simulated devices as exercises that need no response.
      status: 'Exercise',
      site,
      owner,
      lat,
      lon,
      api_key,
      keys: [{ id: key.id, public_key: uncompressedPoint(key.private_key).toString('base64url') }],
    })),
  };
  return `${JSON.stringify(manifest, undefined, 1)}\n`;
}

/** Encodes a P-256 public key as in SEC 1: 0x04 and both coordinates, 65 bytes. */
export function uncompressedPoint({ x, y }: { readonly x: string; readonly y: string }): Buffer {
  return Buffer.concat([Buffer.of(4), Buffer.from(x, 'base64url'), Buffer.from(y, 'base64url')]);
}
