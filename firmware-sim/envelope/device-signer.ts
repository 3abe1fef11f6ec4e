import { createPrivateKey, sign, type KeyObject } from 'node:crypto';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { Pack } from '../pack.ts';
import type { SignedEnvelope, PackSigner } from './envelope.ts';

class SigningKey {
  /** `<device id>/<key id>`. */
  readonly name: string;
  readonly #key: KeyObject;

  constructor({ id, key }: Pick<FleetDevice, 'id' | 'key'>) {
    this.name = `${id}/${key.id}`;
    this.#key = createPrivateKey({ key: key.private_key, format: 'jwk' });
  }

  /** ECDSA P-256 with SHA-256: r and s, 64 bytes. */
  sign(bytes: Uint8Array): Buffer {
    return sign('sha256', bytes, { key: this.#key, dsaEncoding: 'ieee-p1363' });
  }
}

/** Base class for signing packs as one device. Subclasses implement one envelope encoding. */
export abstract class BasePackSigner implements PackSigner {
  protected readonly apiKey: string;
  protected readonly key: SigningKey;

  constructor(device: FleetDevice) {
    this.apiKey = device.api_key;
    this.key = new SigningKey(device);
  }

  sign(pack: Pack, createdS: number, nonce: number): SignedEnvelope {
    return this.signContent(this.encode(pack), createdS, nonce);
  }

  abstract signContent(content: Uint8Array, createdS: number, nonce: number): SignedEnvelope;
  protected abstract encode(pack: Pack): Uint8Array;
}
