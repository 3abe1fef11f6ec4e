import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { z } from 'zod';
import { PROBE_DEVICE_ID, PROBE_KEY_ID } from '../../../contracts/redis/probe-device.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { PackSigningKey } from '../../../platform/crypto/sign-pack.ts';
import type { AccountStores } from '../../identity/accounts/stored-account.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import { changeRegistry } from '../../change-registry.ts';
import { generateApiKey } from '../../fleet/credentials/write-api-keys.ts';
import { parsePublicKeyBytes } from '../../fleet/credentials/write-keys.ts';

export interface ProbeCredentials {
  readonly signer: PackSigningKey;
  readonly apiKey: string;
  /** Id under which the API key is projected to Redis. */
  readonly apiKeyId: string;
}

const SEAL_CONTEXT = { table: 'prover', column: 'secrets_sealed', row: PROBE_DEVICE_ID };
const secretsSchema = z.object({ api_key: z.string(), private_key: z.string() });

/**
 * Loads the probe device's credentials, creating them if they are missing or cannot be decrypted.
 * @param isLost true if the projection lacks them, which forces new ones
 */
export async function openProbeIdentity(stores: AccountStores, isLost = false): Promise<ProbeCredentials> {
  const stored = await loadIdentity(stores);
  const known = isLost ? undefined : tryOpen(stores.keyRing, stored);
  if (known !== undefined) return known;
  await createIdentity(stores, stored);
  const created = tryOpen(stores.keyRing, await loadIdentity(stores));
  if (created === undefined)
    throw new Error('another notifier uses a different TELLTALE_API_KEY_RING: all must use the same');
  return created;
}

interface StoredIdentity {
  readonly api_key_id: string;
  readonly sealed: string;
}

async function loadIdentity({ database }: AccountStores): Promise<StoredIdentity | undefined> {
  const { rows } = await database.query<StoredIdentity>('SELECT api_key_id, secrets_sealed AS sealed FROM prover');
  return rows[0];
}

function tryOpen(keyRing: KeyRing, stored: StoredIdentity | undefined): ProbeCredentials | undefined {
  if (stored === undefined) return undefined;
  try {
    const { api_key: apiKey, private_key: key } = secretsSchema.parse(
      JSON.parse(keyRing.open(stored.sealed, SEAL_CONTEXT)),
    );
    const signer = { name: `${PROBE_DEVICE_ID}/${PROBE_KEY_ID}`, key: createPrivateKey(key) };
    return { signer, apiKey, apiKeyId: stored.api_key_id };
  } catch {
    return undefined;
  }
}

/**
 * @param unreadable the credentials to replace; if another notifier has already replaced them, its credentials are kept
 */
async function createIdentity(stores: AccountStores, unreadable: StoredIdentity | undefined): Promise<void> {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = parsePublicKeyBytes(
    PROBE_DEVICE_ID,
    PROBE_KEY_ID,
    pair.publicKey.export({ type: 'spki', format: 'der' }),
  );
  if (!key.ok) throw new Error(key.error.detail);
  const { text, registration } = generateApiKey();
  const secrets = { api_key: text, private_key: pair.privateKey.export({ type: 'pkcs8', format: 'pem' }) };
  const { publicKey, thumbprint } = key.value;
  await changeRegistry(stores, SYSTEM_ACTOR, { needs: 'admin' }, async (client, version) => {
    const { rowCount } = await client.query(
      `INSERT INTO prover (id, public_key, thumbprint, api_key_id, api_key_hash, secrets_sealed, registry_version)
       VALUES ($1, $2, $3, $4, $5, $6, $7)
       ON CONFLICT (id) DO UPDATE SET public_key = excluded.public_key, thumbprint = excluded.thumbprint,
         api_key_id = excluded.api_key_id, api_key_hash = excluded.api_key_hash, secrets_sealed = excluded.secrets_sealed,
         registry_version = excluded.registry_version
       WHERE prover.secrets_sealed = $8`,
      [
        ...[PROBE_DEVICE_ID, Buffer.from(publicKey), thumbprint, registration.id, Buffer.from(registration.hash)],
        ...[stores.keyRing.seal(JSON.stringify(secrets), SEAL_CONTEXT), version, unreadable?.sealed ?? null],
      ],
    );
    const after = { key: PROBE_KEY_ID, thumbprint };
    const event = { action: 'key.add', subject: deviceAuditSubject(PROBE_DEVICE_ID), before: null, after } as const;
    return successResult({ result: undefined, audit: rowCount === 0 ? [] : [event] });
  });
}
