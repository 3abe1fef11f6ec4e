import { SENML_JSON } from '../../contracts/protocol/unverified-envelope.ts';
import { formatJwsEnvelope, formatJwsSigningInput, JWS_MEDIA_TYPE } from '../../contracts/protocol/jws-envelope.ts';
import type { Pack } from '../pack.ts';
import { BasePackSigner } from './device-signer.ts';
import { encodeSenml } from './encode-senml.ts';
import type { SignedEnvelope } from './envelope.ts';
import { createSelfContainedEnvelope } from './self-contained.ts';

/** JWS in compact serialisation (RFC 7515) over SenML JSON. */
export class JwsSigner extends BasePackSigner {
  signContent(content: Uint8Array, createdS: number, nonce: number): SignedEnvelope {
    const header = { createdS, keyId: this.key.name, nonce, mediaType: SENML_JSON } as const;
    const signingInput = formatJwsSigningInput(header, content);
    const message = formatJwsEnvelope(signingInput, this.key.sign(Buffer.from(signingInput)));
    return createSelfContainedEnvelope(header, {
      apiKey: this.apiKey,
      mediaType: JWS_MEDIA_TYPE,
      message: Buffer.from(message),
    });
  }

  protected encode(pack: Pack): Uint8Array {
    return encodeSenml(pack);
  }
}
