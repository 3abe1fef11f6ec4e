import { createPublicKey } from 'node:crypto';
import type { JSONWebKeySet, JWK } from 'jose';
import { z } from 'zod';
import { readJsonFile } from '../files/read-json-file.ts';

const jwksSchema = z.object({ keys: z.array(z.looseObject({ d: z.never().optional() })) });

/** An ES256 verification key. Other keys in the set are ignored (RFC 7517 section 5). */
const es256KeySchema = z.looseObject({
  kty: z.literal('EC'),
  crv: z.literal('P-256'),
  kid: z.string().min(1),
  x: z.string(),
  y: z.string(),
  use: z.literal('sig').optional(),
  alg: z.literal('ES256').optional(),
  key_ops: z
    .array(z.string())
    .refine((operations) => operations.includes('verify'))
    .optional(),
});

/**
 * Reads the P-256 public keys that have a `kid` from a JWKS file (RFC 7517). Throws if there are none, or if it
 * contains a private key.
 */
export function readJwksFile(path: string): JSONWebKeySet {
  const input = readJsonFile(path);
  const parsed = jwksSchema.safeParse(input);
  if (!parsed.success) {
    const isPrivate = parsed.error.issues.some(({ path: [, , field] }) => field === 'd');
    throw new Error(
      isPrivate ? 'it contains a private key, which must not be shared' : 'it has no list "keys" of JWKs',
    );
  }
  const keys = parsed.data.keys.flatMap((key) => es256KeySchema.safeParse(key).data ?? []);
  if (keys.length === 0) {
    const { length } = parsed.data.keys;
    throw new Error(
      length === 0 ? 'its list "keys" is empty' : `none of its ${length} keys is one for ES256 with a kid`,
    );
  }
  if (new Set(keys.map(({ kid }) => kid)).size < keys.length) throw new Error('two keys have the same kid');
  return { keys: keys.map(({ kid, kty, crv, x, y }) => checkKey({ kid, kty, crv, x, y })) };
}

function checkKey(key: JWK & { readonly kid: string }): JWK {
  try {
    createPublicKey({ key, format: 'jwk' });
  } catch {
    throw new Error(`the key ${JSON.stringify(key.kid)} is not a point on P-256`);
  }
  return key;
}
