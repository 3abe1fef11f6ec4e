import { createHash, randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { createApiKey, parseApiKey } from '../../../core/identity/api-key.ts';
import { successResult } from '../../../core/result.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';

export interface ApiKeyRegistration {
  readonly id: string;
  /** SHA-256 of the key's text, 32 bytes. */
  readonly hash: Uint8Array;
  /** The key in Mosquitto's password hash format. Without it the device cannot log in to the broker. */
  readonly brokerHash?: string | undefined;
}

/** Validates an externally generated API key and returns the id and hashes to store. */
export function parseApiKeyText(text: string): Outcome<ApiKeyRegistration> {
  const apiKey = parseApiKey(text);
  if (apiKey === undefined) {
    return errorOutcome('key-invalid', 'an API key has the form tt_<id>_<secret> with its checksum');
  }
  return successResult(registrationOf(apiKey));
}

/** Generates an API key. The plaintext is returned once and never stored. */
export function generateApiKey(): { readonly text: string; readonly registration: ApiKeyRegistration } {
  const apiKey = createApiKey(randomBytes);
  return { text: apiKey.text, registration: registrationOf(apiKey) };
}

function registrationOf({ id, text }: { readonly id: string; readonly text: string }): ApiKeyRegistration {
  return { id, hash: createHash('sha256').update(text).digest(), brokerHash: hashForMosquitto(text) };
}

interface ApiKeyWithDevice {
  readonly device: string;
  readonly apiKey: ApiKeyRegistration;
}

/** Inserts and returns the new API keys, or returns the first id that already belongs to a different key. */
export async function writeApiKeys(
  client: PoolClient,
  keys: readonly ApiKeyWithDevice[],
  registryVersion: string,
): Promise<{ readonly added: readonly ApiKeyWithDevice[] } | { readonly taken: string }> {
  if (keys.length === 0) return { added: [] };
  const { rows } = await client.query<{ id: string; device_id: string; hash: string }>(
    `SELECT id, device_id, encode(secret_hash, 'hex') AS hash FROM api_keys WHERE id = ANY($1)`,
    [keys.map(({ apiKey }) => apiKey.id)],
  );
  const known = new Map(rows.map((row) => [row.id, `${row.device_id} ${row.hash}`]));
  const added: ApiKeyWithDevice[] = [];
  for (const each of keys) {
    const { id, hash } = each.apiKey;
    const content = `${each.device} ${Buffer.from(hash).toString('hex')}`;
    if (!known.has(id)) added.push(each);
    else if (known.get(id) !== content) return { taken: id };
    known.set(id, content);
  }
  // The upsert backfills `broker_hash` for keys registered before per-device broker logins existed.
  await client.query(
    `INSERT INTO api_keys (id, device_id, secret_hash, broker_hash, registry_version)
     SELECT DISTINCT ON (id) id, device, hash, broker_hash, $5 FROM unnest($1::text[], $2::text[], $3::bytea[], $4::text[])
       AS given (id, device, hash, broker_hash)
     ON CONFLICT (id) DO UPDATE SET broker_hash = excluded.broker_hash WHERE api_keys.broker_hash IS NULL`,
    [
      keys.map(({ apiKey }) => apiKey.id),
      keys.map(({ device }) => device),
      keys.map(({ apiKey }) => Buffer.from(apiKey.hash)),
      keys.map(({ apiKey }) => apiKey.brokerHash ?? null),
      registryVersion,
    ],
  );
  return { added };
}
