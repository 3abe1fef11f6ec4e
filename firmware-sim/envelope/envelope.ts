import type { Pack } from '../pack.ts';

export interface SignedEnvelope {
  readonly nonce: number;
  /** Unix seconds. */
  readonly createdS: number;
  /** HTTP request headers, including the API key. */
  readonly headers: Readonly<Record<string, string>>;
  /** HTTP request body; for a self-contained envelope, also the MQTT payload. */
  readonly content: Uint8Array;
}

/** Signs packs as one device. There is one implementation per envelope encoding. */
export interface PackSigner {
  sign(pack: Pack, createdS: number, nonce: number): SignedEnvelope;
  /** Signs arbitrary bytes, which need not be a valid pack. */
  signContent(content: Uint8Array, createdS: number, nonce: number): SignedEnvelope;
}
