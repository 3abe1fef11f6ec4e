import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { Pack } from '../pack.ts';
import type { Envelope, PackSigner } from './envelope.ts';
import { SigningKey } from './signing-key.ts';

/** Base class for signing packs as one device. Subclasses implement one envelope encoding. */
export abstract class DeviceSigner implements PackSigner {
  protected readonly apiKey: string;
  protected readonly key: SigningKey;

  constructor(device: FleetDevice) {
    this.apiKey = device.api_key;
    this.key = new SigningKey(device);
  }

  sign(pack: Pack, createdS: number, nonce: number): Envelope {
    return this.signContent(this.encode(pack), createdS, nonce);
  }

  abstract signContent(content: Uint8Array, createdS: number, nonce: number): Envelope;
  protected abstract encode(pack: Pack): Uint8Array;
}
