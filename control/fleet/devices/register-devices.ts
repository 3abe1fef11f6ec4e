import type { PoolClient } from 'pg';
import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { Position } from '../../../core/geo/position.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { ApiKeyRegistration } from '../credentials/api-key-registration.ts';
import { compareMembers, subjectOfDevice, type AuditFact } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type Written } from '../../change-registry.ts';
import type { Change } from '../../change-with-audit.ts';
import type { DeviceKeyRegistration } from '../credentials/key-registration.ts';
import { registerKeys } from '../credentials/register-keys.ts';
import { refuse, type Outcome, type Refusal } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  factsOf,
  loadStoredDevices,
  noSuchDevice,
  refuseRetired,
  type DeviceFacts,
  type StoredDevice,
} from './stored-device.ts';
import { insertDevices, refuseOutside, touchDevices, updateDevices, type DescribedDevice } from './write-devices.ts';

/** A device with its keys. What is undefined of a known one stays as it is. */
export interface DeviceRegistration {
  readonly id: string;
  /** At first fixed. */
  readonly class?: 'fixed' | 'mobile' | undefined;
  readonly name?: string | null | undefined;
  readonly site?: string | null | undefined;
  readonly owner?: string | null | undefined;
  /** Null: as it is. */
  readonly position: Position | null;
  /** What alerts about it are at most; at first Actual. */
  readonly status?: CapStatus | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly keys: readonly DeviceKeyRegistration[];
  readonly apiKeys: readonly ApiKeyRegistration[];
}

export interface RegisteredDevices {
  /** How many were not known. */
  readonly added: number;
  /** Known ones that are described otherwise now. */
  readonly changed: readonly ChangedDevice[];
  /** Mobile ones that stay where they say they are, and not where they were registered. */
  readonly placed: readonly string[];
}

interface ChangedDevice {
  readonly device: string;
  /** What is different: `site`, `tags`. */
  readonly members: readonly string[];
}

/** Whether the devices have to be new, or known; else they may be either. */
export type Expected = 'new' | 'known' | undefined;

/**
 * Adds devices and keys that are not there yet, and describes known devices as it is said now: all of them, or none. Keys that are
 * not named stay good.
 */
export async function registerDevices(
  stores: DatabaseStore,
  actor: Actor,
  devices: readonly DeviceRegistration[],
): Promise<Outcome<Written<RegisteredDevices>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', takesAway: true }, (client, version) =>
    writeRegistrations(client, actor, devices, version),
  );
}

/** As a part of a change. */
export async function writeRegistrations(
  client: PoolClient,
  actor: Actor,
  devices: readonly DeviceRegistration[],
  registryVersion: string,
  expected?: Expected,
): Promise<Outcome<Change<RegisteredDevices>>> {
  const ids = devices.map(({ id }) => id);
  if (new Set(ids).size < ids.length) return refuse('schema-invalid', 'a device appears twice: keep one');
  const known = await loadStoredDevices(client, actor, ids);
  const refusal = devices.map((device) => refuseRegistration(device, known.get(device.id), expected)).find(Boolean);
  if (refusal !== undefined) return { ok: false, error: refusal };

  const described = devices.map((device) => ({ device: device.id, ...describe(device, known.get(device.id)) }));
  const added = described.filter(({ device }) => !known.has(device));
  const changes = described.flatMap((after) => {
    const before = known.get(after.device);
    const compared = before && compareMembers(factsOf(before), factsOf(after));
    return compared === undefined ? [] : [{ after, compared }];
  });
  await insertDevices(client, added, registryVersion);
  await updateDevices(
    client,
    changes.map(({ after }) => after),
    registryVersion,
  );
  await touchDevices(client, ids, registryVersion);
  const outside = await refuseOutside(client, actor, ids);
  if (outside !== undefined) return { ok: false, error: outside };

  const keys = await registerKeys(client, devices, registryVersion);
  if (!keys.ok) return keys;
  const changed = changes.map(({ after, compared }) => ({
    device: after.device,
    members: Object.keys(compared.after),
  }));
  const facts: readonly AuditFact[] = [
    ...added.map((device) => addedFact(device)),
    ...changes.map(({ after, compared }) => changeFact(after.device, compared)),
    ...keys.value,
  ];
  const placed = devices.filter((device) => device.position !== null && staysWhereItSays(device, known.get(device.id)));
  return accept({ result: { added: added.length, changed, placed: placed.map(({ id }) => id) }, facts });
}

function addedFact({ device, ...facts }: DescribedDevice): AuditFact {
  return { action: 'device.add', subject: subjectOfDevice(device), before: null, after: facts };
}

function changeFact(device: string, compared: Pick<AuditFact, 'before' | 'after'>): AuditFact {
  return { action: 'device.change', subject: subjectOfDevice(device), ...compared };
}

function refuseRegistration(
  { id, position }: DeviceRegistration,
  known: StoredDevice | undefined,
  expected: Expected,
): Refusal | undefined {
  // PostGIS folds degrees beyond the range into it, and the device would stand somewhere else.
  if (position !== null && !(Math.abs(position.lat) <= 90 && Math.abs(position.lon) <= 180)) {
    return refuse('schema-invalid', `${id} cannot stand at lat ${position.lat}, lon ${position.lon}`).error;
  }
  if (expected === 'known' && known?.is_seen !== true) return noSuchDevice(id).error;
  if (known !== undefined && (expected === 'new' || !known.is_seen)) {
    return refuse('device-exists', `the device ${id} already exists`).error;
  }
  // Whoever registers a known id means a new device: the history of one that is retired is not continued by accident.
  return known?.is_retired === true ? refuseRetired(id).error : undefined;
}

function describe(said: DeviceRegistration, before: StoredDevice | undefined): DeviceFacts {
  const position = staysWhereItSays(said, before) ? null : said.position;
  return {
    class: said.class ?? before?.class ?? 'fixed',
    name: said.name === undefined ? (before?.name ?? null) : said.name,
    site: said.site === undefined ? (before?.site ?? null) : said.site,
    owner: said.owner === undefined ? (before?.owner ?? null) : said.owner,
    status: said.status ?? before?.status ?? 'Actual',
    tags: said.tags ?? before?.tags ?? [],
    lat: position?.lat ?? before?.lat ?? null,
    lon: position?.lon ?? before?.lon ?? null,
    alt_m: position?.altM ?? before?.alt_m ?? null,
  };
}

/** A mobile device that has reported a position is there, and not where it is registered. */
function staysWhereItSays(said: Pick<DeviceRegistration, 'class'>, before: StoredDevice | undefined): boolean {
  return before?.reports_position === true && (said.class ?? before.class) === 'mobile';
}
