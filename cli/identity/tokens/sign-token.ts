import { join, resolve } from 'node:path';
import { SignJWT } from 'jose';
import type { LocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { dataFolderOf } from '../../../platform/config/settings-file.ts';
import { loadOrCreateSigningKeys, type TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { commandEnvironment, currentCommandIo } from '../../terminal.ts';
import type { AlertTokenOptions } from './alert-token-options.ts';

const LOCAL_TOKEN_TTL_S = 3600;

interface SubscriberClaims {
  readonly account: string;
  readonly audience: string;
  readonly issuer?: string | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly issuedAtS: number;
  readonly ttlS: number;
}

async function signSubscriberToken({ privateKey, keyId }: TokenSigningKeys, claims: SubscriberClaims): Promise<string> {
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
export function createLocalAlertTokenProvider(
  { folder, ...claims }: NonNullable<LocalRuntimeInfo['alert_tokens']>,
  account: string,
): () => Promise<string> {
  return async () => {
    const validity = { issuedAtS: Math.floor(Date.now() / 1000), ttlS: LOCAL_TOKEN_TTL_S };
    return await signSubscriberToken(await loadOrCreateSigningKeys(folder, false), { ...claims, ...validity, account });
  };
}

/** Signs an alert subscriber token and prints only the token on stdout. */
export async function printAlertToken(options: AlertTokenOptions): Promise<void> {
  const { ttl, account, audience, issuer, zone, dir, newKey, json } = options;
  const localFolder = join(dataFolderOf(commandEnvironment()), 'tokens');
  const keys = await loadOrCreateSigningKeys(resolve(dir ?? localFolder), newKey);
  const { keyId, jwksPath } = keys;
  const nowS = Math.floor(Date.now() / 1000);
  const zones = zone && [...new Set(zone)];
  const token = await signSubscriberToken(keys, { account, audience, issuer, zones, issuedAtS: nowS, ttlS: ttl });
  const expiresAt = new Date((nowS + ttl) * 1000).toISOString();
  if (json) {
    const minted = { token, account, audience, zones, key_id: keyId, expires_at: expiresAt, jwks_path: jwksPath };
    currentCommandIo().stdout.write(`${JSON.stringify(minted)}\n`);
    return;
  }
  currentCommandIo().stderr.write(
    `for ${account}${zones ? `, limited to ${zones.join(', ')}` : ''}, until ${expiresAt}; ${dir === undefined ? '"telltale start" accepts it, and a separate' : 'the'} broadcaster needs TELLTALE_BROADCASTER_JWKS_PATH=${jwksPath}\n`,
  );
  currentCommandIo().stdout.write(`${token}\n`);
}
