import { SignJWT } from 'jose';
import type { RunFile } from '../../../platform/config/run-file.ts';
import { openSigningKeys, type SigningKeys } from '../../../platform/crypto/signing-keys.ts';

const LOCAL_TOKEN_TTL_S = 3600;

interface SubscriberClaims {
  readonly account: string;
  readonly audience: string;
  readonly issuer?: string | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly issuedAtS: number;
  readonly ttlS: number;
}

export async function signSubscriberToken(
  { privateKey, keyId }: SigningKeys,
  claims: SubscriberClaims,
): Promise<string> {
  const { account, audience, issuer, zones, issuedAtS, ttlS } = claims;
  const jwt = new SignJWT({ ...(zones && { zones }) })
    .setProtectedHeader({ alg: 'ES256', kid: keyId, typ: 'JWT' })
    .setSubject(account)
    .setAudience(audience)
    .setIssuedAt(issuedAtS)
    .setExpirationTime(issuedAtS + ttlS);
  if (issuer !== undefined) jwt.setIssuer(issuer);
  return await jwt.sign(privateKey);
}

/** Token source for tools on the same machine as `npm start`, which can read its signing key. */
export function createLocalTokenSource(
  { folder, ...claims }: NonNullable<RunFile['alert_tokens']>,
  account: string,
): () => Promise<string> {
  return async () => {
    const validity = { issuedAtS: Math.floor(Date.now() / 1000), ttlS: LOCAL_TOKEN_TTL_S };
    return await signSubscriberToken(await openSigningKeys(folder, false), { ...claims, ...validity, account });
  };
}
