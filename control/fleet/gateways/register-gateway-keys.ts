import type { PoolClient } from 'pg';
import type { GatewayKeysReply, GatewayKeysRequest } from '../../../contracts/protocol/gateway.ts';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { registerDeviceKeys } from '../credentials/register-keys.ts';
import { parseApiKeyText } from '../credentials/write-api-keys.ts';
import { findKeyRegistrationStatuses, parsePublicKeyText } from '../credentials/write-keys.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { rejectGatewayCredential } from './serve-gateway.ts';
import { revokeDeviceCredentials } from './stored-gateway.ts';

/** Revoked keys stay in a device's record, so a faulty gateway must not add them without end. */
const MAX_KEYS_PER_DEVICE = 100;

/** Registers keys for devices adopted through the gateway. A new key replaces all earlier credentials of its device. */
export async function registerGatewayKeys(
  stores: DatabaseStore,
  actor: Actor,
  gateway: string,
  { keys }: GatewayKeysRequest,
): Promise<Outcome<RegistryWriteResult<GatewayKeysReply>>> {
  return await changeRegistry(stores, actor, { needs: 'viewer', revokesAccess: true }, async (client, version) => {
    // Check again under the registry lock: a request in flight must not outlive the revocation.
    const active = await client.query('SELECT FROM gateways WHERE id = $1 AND revoked_at IS NULL', [gateway]);
    if (active.rowCount === 0) return rejectGatewayCredential();
    const rejected: GatewayKeysReply['rejected'] = [];
    const audit: AuditEvent[] = [];
    for (const entry of keys) {
      await client.query('SAVEPOINT entry');
      const written = await writeKeys(client, gateway, entry, version);
      await client.query(written.ok ? 'RELEASE SAVEPOINT entry' : 'ROLLBACK TO SAVEPOINT entry');
      if (written.ok) audit.push(...written.value);
      else rejected.push({ device: entry.device, code: written.error.code, detail: written.error.detail });
    }
    return successResult({ result: { rejected }, audit });
  });
}

async function writeKeys(
  client: PoolClient,
  gateway: string,
  { device, key_id: keyId, public_key: publicKey, api_key: apiKeyText }: GatewayKeysRequest['keys'][number],
  registryVersion: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const { rows } = await client.query<{ keys: number }>(
    `SELECT (SELECT count(*)::int FROM device_keys WHERE device_id = d.id) AS keys
     FROM gateway_devices a JOIN devices d ON d.id = a.device_id WHERE a.gateway_id = $1 AND d.id = $2 AND NOT d.disabled`,
    [gateway, parseDeviceId(device) ?? null],
  );
  if (rows[0] === undefined) return errorOutcome('not-found', `${device} is not an enabled device of this gateway`);
  const key = parsePublicKeyText(device, keyId, publicKey);
  if (!key.ok) return key;
  const apiKey = parseApiKeyText(apiKeyText);
  if (!apiKey.ok) return apiKey;
  const [status] = await findKeyRegistrationStatuses(client, [{ device, key: key.value }]);
  if (status === 'same') return successResult([]);
  if (rows[0].keys >= MAX_KEYS_PER_DEVICE)
    return errorOutcome(
      'too-many-keys',
      `${device} has had ${MAX_KEYS_PER_DEVICE} keys: retire it and adopt the sensor again`,
    );
  await revokeDeviceCredentials(client, [device], registryVersion);
  await client.query('UPDATE gateway_devices SET key_id = $2 WHERE device_id = $1', [device, keyId]);
  await touchDevices(client, [device], registryVersion);
  return await registerDeviceKeys(
    client,
    [{ id: device, keys: [key.value], apiKeys: [apiKey.value] }],
    registryVersion,
  );
}
