import { createHash, sign, type KeyObject } from 'node:crypto';
import { SENML_JSON } from '../../contracts/protocol/unverified-envelope.ts';
import { formatSignatureParams, signatureBase } from '../../contracts/protocol/http-signature.ts';
import { firstNonceAfterBoot } from '../../core/identity/nonce.ts';

export interface PackSigningKey {
  /** `<device id>/<key id>` */
  readonly name: string;
  readonly key: KeyObject;
}

export interface PackSignature {
  readonly nonce: number;
  readonly headers: Readonly<Record<string, string>>;
}

export const nonceAt = (nowUs: number): number => firstNonceAfterBoot(nowUs / 1e6) + (nowUs % 1e6);

/** Signs a SenML JSON pack and returns the request headers. `nowUs` is in Unix microseconds. */
export function signPack(
  content: string,
  { name, key }: PackSigningKey,
  nowUs: number,
  nonce = nonceAt(nowUs),
): PackSignature {
  const createdS = Math.floor(nowUs / 1e6);
  const contentDigest = `sha-256=:${createHash('sha256').update(content).digest('base64')}:`;
  const signatureParams = formatSignatureParams({ createdS, keyId: name, nonce });
  const base = Buffer.from(signatureBase(SENML_JSON, contentDigest, signatureParams));
  const signature = sign('sha256', base, { key, dsaEncoding: 'ieee-p1363' });
  return {
    nonce,
    headers: {
      'Content-Type': SENML_JSON,
      'Content-Digest': contentDigest,
      'Signature-Input': `sig1=${signatureParams}`,
      Signature: `sig1=:${signature.toString('base64')}:`,
    },
  };
}
