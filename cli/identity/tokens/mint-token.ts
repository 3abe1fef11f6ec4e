import { resolve } from 'node:path';
import { terminal } from '../../terminal.ts';
import { openSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { signSubscriberToken } from './sign-token.ts';
import type { TokenOptions } from './token-options.ts';

/** Signs an alert subscriber token and prints only the token on stdout. */
export async function mintToken(options: TokenOptions): Promise<void> {
  const { ttl, account, audience, issuer, zone, dir, newKey, json } = options;
  const keys = await openSigningKeys(resolve(dir), newKey);
  const { keyId, jwksPath } = keys;
  const nowS = Math.floor(Date.now() / 1000);
  const zones = zone && [...new Set(zone)];
  const token = await signSubscriberToken(keys, { account, audience, issuer, zones, issuedAtS: nowS, ttlS: ttl });
  const expiresAt = new Date((nowS + ttl) * 1000).toISOString();
  if (json) {
    const minted = { token, account, audience, zones, key_id: keyId, expires_at: expiresAt, jwks_path: jwksPath };
    terminal().stdout.write(`${JSON.stringify(minted)}\n`);
    return;
  }
  terminal().stderr.write(
    `for ${account}${zones ? `, limited to ${zones.join(', ')}` : ''}, until ${expiresAt}; the broadcaster needs TELLTALE_BROADCASTER_JWKS_PATH=${jwksPath}\n`,
  );
  terminal().stdout.write(`${token}\n`);
}
