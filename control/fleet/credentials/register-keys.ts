import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import { type ApiKeyRegistration, writeApiKeys } from './write-api-keys.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { errorOutcome, type Outcome, type OperationError } from '../../outcome.ts';
import {
  type DeviceKeyRegistration,
  findKeyRegistrationStatuses,
  insertDeviceKeys,
  rejectErasedKey,
  type KeyWithDevice,
  type KeyRegistrationStatus,
} from './write-keys.ts';

interface DeviceWithKeys {
  readonly id: string;
  readonly keys: readonly DeviceKeyRegistration[];
  readonly apiKeys: readonly ApiKeyRegistration[];
}

/** Inserts the keys that are not registered yet and returns the audit events. */
export async function registerDeviceKeys(
  client: PoolClient,
  devices: readonly DeviceWithKeys[],
  registryVersion: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const keys = devices.flatMap((device) => device.keys.map((key): KeyWithDevice => ({ device: device.id, key })));
  const statuses = await findKeyRegistrationStatuses(client, keys);
  const refusal = keys.map((key, index) => checkKeyConflict(key, statuses[index])).find(Boolean);
  if (refusal !== undefined) return { ok: false, error: refusal };
  const added = keys.filter((_, index) => statuses[index] === 'new');
  await insertDeviceKeys(client, added);
  const apiKeys = await writeApiKeys(
    client,
    devices.flatMap((device) => device.apiKeys.map((apiKey) => ({ device: device.id, apiKey }))),
    registryVersion,
  );
  if ('taken' in apiKeys) return errorOutcome('key-exists', `the API key ${apiKeys.taken} already exists`);
  return successResult([
    ...added.map(({ device, key }): AuditEvent => {
      const after = { key: key.id, thumbprint: key.thumbprint };
      return { action: 'key.add', subject: deviceAuditSubject(device), before: null, after };
    }),
    ...apiKeys.added.map(({ device, apiKey }): AuditEvent => {
      return { action: 'api-key.add', subject: deviceAuditSubject(device), before: null, after: { id: apiKey.id } };
    }),
  ]);
}

function checkKeyConflict(
  { device, key }: KeyWithDevice,
  status: KeyRegistrationStatus | undefined,
): OperationError | undefined {
  const name = `${device}/${key.id}`;
  if (status === 'name-taken') {
    return errorOutcome('key-exists', `the key ${name} already exists; choose another key id`).error;
  }
  if (status === 'erased') return rejectErasedKey(name).error;
  if (status !== 'elsewhere') return undefined;
  return errorOutcome('key-exists', `the key ${name} is registered for another device or under another key id`).error;
}
