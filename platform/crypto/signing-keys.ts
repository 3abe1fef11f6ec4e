import { statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { calculateJwkThumbprint, exportJWK, generateKeyPair, importJWK, type CryptoKey, type JWK } from 'jose';
import { z } from 'zod';
import { writeFileAtomically } from '../files/durable-files.ts';
import { readJsonFile } from '../files/read-json-file.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';

const jwksSchema = z.object({ keys: z.array(z.looseObject({ kid: z.string() })) });

export interface TokenSigningKeys {
  readonly privateKey: CryptoKey | Uint8Array;
  readonly keyId: string;
  /** JWKS file with the public keys, for TELLTALE_BROADCASTER_JWKS_PATH. */
  readonly jwksPath: string;
}

/** Loads or creates the token signing keys in a folder: an owner-only private key file and a public JWKS file. */
export async function loadOrCreateSigningKeys(folder: string, isNewKey: boolean): Promise<TokenSigningKeys> {
  const [keyPath, jwksPath] = [join(folder, 'signing-key.json'), join(folder, 'jwks.json')];
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const saved = isNewKey ? undefined : readIfPresent(keyPath);
  const jwk = saved === undefined ? await createKey() : (saved as JWK);
  if (jwk.kid === undefined || jwk.d === undefined) {
    throw new CommandFailure(`${keyPath} is not a signing key of Telltale. Move it away, or use --new-key.`);
  }
  const published = jwksSchema.safeParse(readIfPresent(jwksPath) ?? { keys: [] });
  if (!published.success) throw new CommandFailure(`${jwksPath} is not a JWKS file. Move it away.`);
  const { d: _private, ...publicKey } = jwk;
  if (!published.data.keys.some(({ kid }) => kid === jwk.kid)) {
    // Publish the public key first, so that verifiers know it before it signs a token.
    await replace(jwksPath, { keys: [publicKey, ...published.data.keys] }, 0o644);
  }
  if (saved === undefined) await replace(keyPath, jwk, 0o600);
  return { privateKey: await importJWK(jwk, 'ES256'), keyId: jwk.kid, jwksPath };
}

async function createKey(): Promise<JWK> {
  const { privateKey } = await generateKeyPair('ES256', { extractable: true });
  const jwk = await exportJWK(privateKey);
  return { ...jwk, kid: await calculateJwkThumbprint(jwk), alg: 'ES256', use: 'sig' };
}

/** A power cut may have left a file of an earlier release empty. */
function readIfPresent(path: string): unknown {
  return (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 0 ? readJsonFile(path) : undefined;
}

async function replace(path: string, value: unknown, mode: number): Promise<void> {
  await writeFileAtomically(path, `${JSON.stringify(value, null, 2)}\n`, { mode });
}
