import type { PoolClient } from 'pg';
import { MAX_MAINTENANCE_DAYS, type DeviceAction } from '../../../contracts/operations/device-action.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { endMaintenance, startMaintenance } from './change-maintenance.ts';
import {
  checkOwnerChange,
  deviceNotFound,
  loadStoredDevices,
  pickDeviceAttributes,
  rejectRetiredDevice,
  type StoredDevice,
} from './stored-device.ts';
import { updateDevices } from './write-devices.ts';
import { changeRegistryAndWarn, type Warned } from '../../alerting/rules/unwatched-values.ts';

const MAX_TAGS = 50;

export interface DeviceActionResult {
  /** Devices that the action changed; the others were already in the requested state. */
  readonly changed: readonly string[];
}

/** Applies one action to several devices, all or nothing, with an audit entry for each device that changes. */
export async function changeDevices(
  stores: DatabaseStore,
  actor: Actor,
  ids: readonly string[],
  action: DeviceAction,
): Promise<Outcome<RegistryWriteResult<Warned<DeviceActionResult>>>> {
  const revokesAccess = action.action === 'disable' || action.action === 'retire';
  const affected = action.action === 'update' ? { devices: ids, site: action.site } : { devices: [] };
  const options = { needs: 'operator', revokesAccess, ...affected } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, version) => {
    const known = await loadStoredDevices(client, actor, ids);
    const devices: StoredDevice[] = [];
    for (const id of new Set(ids)) {
      const device = known.get(id);
      if (device?.is_seen !== true) return deviceNotFound(id);
      if (device.is_retired && !revokesAccess) return rejectRetiredDevice(device);
      devices.push(device);
    }
    const audit = await apply(client, actor, devices, action, version);
    if (!audit.ok) return audit;
    const subjects = new Set(audit.value.map(({ subject }) => subject));
    const changed = devices.map(({ device }) => device).filter((id) => subjects.has(deviceAuditSubject(id)));
    return successResult({ result: { changed }, audit: audit.value });
  });
}

async function apply(
  client: PoolClient,
  actor: Actor,
  devices: readonly StoredDevice[],
  action: DeviceAction,
  version: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const ids = devices.map(({ device }) => device);
  switch (action.action) {
    case 'start-maintenance': {
      const remainingMs = Date.parse(action.ends_at) - Date.now();
      if (remainingMs <= 0 || remainingMs > MAX_MAINTENANCE_DAYS * 86_400_000)
        return fieldErrorOutcome('ends_at', `must be in the future, at most ${MAX_MAINTENANCE_DAYS} days from now`);
      return successResult(await startMaintenance(client, actor, ids, action, version));
    }
    case 'end-maintenance':
      return successResult(await endMaintenance(client, ids, version));
    case 'update':
      return await update(client, actor, devices, action, version);
    case 'enable':
    case 'disable':
    case 'retire':
      return successResult(await setStatus(client, devices, action.action, version));
  }
}

async function update(
  client: PoolClient,
  actor: Actor,
  devices: readonly StoredDevice[],
  { site, owner, add_tags: added = [], remove_tags: removed = [] }: Extract<DeviceAction, { action: 'update' }>,
  version: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const locked = devices.map((device) => checkOwnerChange(device, owner)).find(Boolean);
  if (locked !== undefined) return { ok: false, error: locked };
  const changes = devices.flatMap((stored) => {
    const before = pickDeviceAttributes(stored);
    const tags = [...new Set([...before.tags.filter((tag) => !removed.includes(tag)), ...added])].sort();
    const after = { ...before, tags, ...(site !== undefined && { site }), ...(owner !== undefined && { owner }) };
    return diffFields(before, after) === undefined ? [] : [{ device: stored.device, before, after }];
  });
  const full = changes.find(({ after }) => added.length > 0 && after.tags.length > MAX_TAGS);
  if (full !== undefined) return fieldErrorOutcome('add_tags', `would give ${full.device} more than ${MAX_TAGS} tags`);
  return await updateDevices(client, actor, changes, version);
}

async function setStatus(
  client: PoolClient,
  devices: readonly StoredDevice[],
  action: 'enable' | 'disable' | 'retire',
  version: string,
): Promise<readonly AuditEvent[]> {
  const after = { disabled: action !== 'enable', retired: action === 'retire' };
  const changed = devices.filter((each) => !each.is_retired && (after.retired || each.disabled !== after.disabled));
  await client.query(
    `UPDATE devices SET disabled = $2, retired_at = CASE WHEN $3 THEN now() END, version = version + 1, registry_version = $4
     WHERE id = ANY($1)`,
    [changed.map(({ device }) => device), after.disabled, after.retired, version],
  );
  return changed.map(({ device, disabled }) => ({
    action: `device.${action}`,
    subject: deviceAuditSubject(device),
    before: { disabled, retired: false },
    after,
  }));
}
