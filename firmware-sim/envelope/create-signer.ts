import {
  coseSigStructure,
  formatCoseEnvelope,
  encodeCoseProtectedHeader,
} from '../../contracts/protocol/cose-envelope.ts';
import { SENML_CBOR } from '../../contracts/protocol/unverified-envelope.ts';
import { encodeSenmlCbor } from '../../contracts/protocol/senml-cbor.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { Pack } from '../pack.ts';
import { BasePackSigner } from './device-signer.ts';
import { toSenmlRecords } from './encode-senml.ts';
import type { EnvelopeEncoding } from './encoding.ts';
import type { PackSigner, SignedEnvelope } from './envelope.ts';
import { HttpSignatureSigner } from './http-signature-signer.ts';
import { JwsSigner } from './jws-signer.ts';
import { createSelfContainedEnvelope } from './self-contained.ts';

const COSE_MEDIA_TYPE = 'application/cose; cose-type="cose-sign1"';

/** COSE_Sign1 (RFC 9052) over SenML CBOR. */
class CoseSigner extends BasePackSigner {
  signContent(content: Uint8Array, createdS: number, nonce: number): SignedEnvelope {
    const header = { createdS, keyId: this.key.name, nonce, mediaType: SENML_CBOR } as const;
    const protectedBytes = encodeCoseProtectedHeader(header);
    const signature = this.key.sign(coseSigStructure(protectedBytes, content));
    const message = formatCoseEnvelope(protectedBytes, content, signature);
    return createSelfContainedEnvelope(header, { apiKey: this.apiKey, mediaType: COSE_MEDIA_TYPE, message });
  }

  protected encode(pack: Pack): Uint8Array {
    return encodeSenmlCbor(toSenmlRecords(pack));
  }
}

export function createSigner(encoding: EnvelopeEncoding, device: FleetDevice): PackSigner {
  switch (encoding) {
    case 'http-signature':
      return new HttpSignatureSigner(device);
    case 'jws':
      return new JwsSigner(device);
    case 'cose':
      return new CoseSigner(device);
  }
}
