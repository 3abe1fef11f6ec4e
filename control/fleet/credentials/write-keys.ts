import type { PoolClient } from 'pg';
import { parseDeviceKeyId } from '../../../core/identity/ids.ts';
import { successResult } from '../../../core/result.ts';
import { parsePublicKey } from '../../../platform/crypto/p256-key.ts';
import { parsePublicKeyFile } from '../../../platform/crypto/parse-key-file.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';

export interface DeviceKeyRegistration {
  readonly id: string;
  /** Uncompressed SEC 1 point, 65 bytes. */
  readonly publicKey: Uint8Array;
  readonly thumbprint: string;
}

/** Matches the content of a key file (PEM, OpenSSH or JWK), as opposed to a base64url-encoded point. */
const KEY_FILE = /-----BEGIN |^ecdsa-|^ssh-|^\s*\{/;

/** @param text the point or SubjectPublicKeyInfo (DER) in base64url, or the content of a key file */
export function parsePublicKeyText(deviceId: string, keyId: string, text: string): Outcome<DeviceKeyRegistration> {
  if (!KEY_FILE.test(text)) return parsePublicKeyBytes(deviceId, keyId, Buffer.from(text, 'base64url'));
  const key = parsePublicKeyFile(Buffer.from(text), 'key.pem');
  return key.ok
    ? parsePublicKeyBytes(deviceId, keyId, key.value)
    : errorOutcome('key-invalid', `the public key of ${deviceId}/${keyId} ${key.error}`);
}

/** @param bytes SEC 1 point or SubjectPublicKeyInfo, DER */
export function parsePublicKeyBytes(
  deviceId: string,
  keyId: string,
  bytes: Uint8Array,
): Outcome<DeviceKeyRegistration> {
  const id = parseDeviceKeyId(keyId);
  if (id === undefined) {
    return errorOutcome('key-invalid', `${keyId} is not a key id: letters, digits and _ -, at most 32`);
  }
  const key = parsePublicKey(bytes);
  if (!key.ok) return errorOutcome('key-invalid', `${deviceId}/${keyId}: ${key.error}`);
  return successResult({ id, publicKey: key.value.bytes, thumbprint: key.value.thumbprint });
}

/** A device's signing key and its validity period in Unix milliseconds (null for no limit). */
export interface KeyWithDevice {
  readonly device: string;
  readonly key: DeviceKeyRegistration;
  readonly notBeforeMs?: number | null;
  readonly notAfterMs?: number | null;
}

/**
 * How a key relates to the registry: unknown, already registered, its id used by a different key, the same key
 * registered under another device or id, or the key of an erased device.
 */
export type KeyRegistrationStatus = 'new' | 'same' | 'name-taken' | 'elsewhere' | 'erased';

/** @param name `<device>/<key id>` */
export const rejectErasedKey = (name: string) =>
  errorOutcome('key-exists', `the key ${name} belonged to an erased device: generate a new key`);

interface KeyRow {
  readonly device_id: string;
  readonly key_id: string;
  readonly thumbprint: string;
}

/** Returns the registration status of each key, in input order. A repeated key counts as registered the second time. */
export async function findKeyRegistrationStatuses(
  client: PoolClient,
  keys: readonly KeyWithDevice[],
): Promise<readonly KeyRegistrationStatus[]> {
  const { rows } = await client.query<KeyRow>(
    `SELECT device_id, key_id, thumbprint FROM device_keys
     WHERE thumbprint = ANY($1) OR (device_id, key_id) IN (SELECT * FROM unnest($2::text[], $3::text[]))`,
    [keys.map(({ key }) => key.thumbprint), keys.map(({ device }) => device), keys.map(({ key }) => key.id)],
  );
  const erased = await client.query<{ thumbprint: string }>(
    'SELECT thumbprint FROM erased_devices, unnest(thumbprints) thumbprint WHERE thumbprint = ANY($1)',
    [keys.map(({ key }) => key.thumbprint)],
  );
  const banned = new Set(erased.rows.map(({ thumbprint }) => thumbprint));
  const byName = new Map(rows.map((row) => [`${row.device_id}/${row.key_id}`, row.thumbprint]));
  const thumbprints = new Set(byName.values());
  return keys.map(({ device, key }) => {
    if (banned.has(key.thumbprint)) return 'erased';
    const name = `${device}/${key.id}`;
    const known = byName.get(name);
    if (known !== undefined) return known === key.thumbprint ? 'same' : 'name-taken';
    if (thumbprints.has(key.thumbprint)) return 'elsewhere';
    byName.set(name, key.thumbprint);
    thumbprints.add(key.thumbprint);
    return 'new';
  });
}

/** The only code that inserts device keys. The caller has checked that all of them are new. */
export async function insertDeviceKeys(client: PoolClient, keys: readonly KeyWithDevice[]): Promise<void> {
  if (keys.length === 0) return;
  await client.query(
    `INSERT INTO device_keys (device_id, key_id, public_key, thumbprint, not_before, not_after)
     SELECT device, id, public_key, thumbprint, timestamptz 'epoch' + not_before_ms * interval '1 millisecond',
            timestamptz 'epoch' + not_after_ms * interval '1 millisecond'
     FROM unnest($1::text[], $2::text[], $3::bytea[], $4::text[], $5::bigint[], $6::bigint[])
       AS new (device, id, public_key, thumbprint, not_before_ms, not_after_ms)`,
    [
      keys.map(({ device }) => device),
      keys.map(({ key }) => key.id),
      keys.map(({ key }) => Buffer.from(key.publicKey)),
      keys.map(({ key }) => key.thumbprint),
      keys.map(({ notBeforeMs }) => notBeforeMs ?? null),
      keys.map(({ notAfterMs }) => notAfterMs ?? null),
    ],
  );
}
